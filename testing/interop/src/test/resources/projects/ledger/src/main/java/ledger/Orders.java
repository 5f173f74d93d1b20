package ledger;

import jakarta.persistence.Entity;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.session.SqlSessionFactory;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.SharedEntityManagerCreator;

/** Three ways to store an order. Boot chooses the transaction manager. */
@Configuration
class Orders {
    public interface Store {
        @Insert("INSERT INTO orders (id) VALUES (#{id})")
        void insert(String id);
    }

    @Entity
    @Table(name = "orders")
    static class Order {
        @Id
        String id;
    }

    @Bean
    @Profile("JDBC")
    Store jdbc(JdbcTemplate sql) {
        return id -> sql.update("INSERT INTO orders (id) VALUES (?)", id);
    }

    @Bean
    @Profile("JPA")
    Store jpa(EntityManagerFactory factory) {
        var entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
        return id -> {
            Order order = new Order();
            order.id = id;
            entities.persist(order);
        };
    }

    @Bean
    @Profile("MYBATIS")
    Store myBatis(DataSource database) throws Exception {
        SqlSessionFactoryBean builder = new SqlSessionFactoryBean();
        builder.setDataSource(database);
        SqlSessionFactory factory = builder.getObject();
        factory.getConfiguration().addMapper(Store.class);
        return new SqlSessionTemplate(factory).getMapper(Store.class);
    }
}
