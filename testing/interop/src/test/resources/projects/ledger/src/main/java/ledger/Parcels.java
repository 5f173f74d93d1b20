package ledger;

import jakarta.persistence.Entity;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Update;
import org.apache.ibatis.session.ExecutorType;
import org.apache.ibatis.session.SqlSessionFactory;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.SharedEntityManagerCreator;

/** Three ways to change a row. JPA and MyBatis's batch executor lock it only during the commit. */
@Configuration
class Parcels {
    public interface Store {
        @Update("UPDATE parcels SET status = #{param2} WHERE id = #{param1}")
        void update(String id, String status);
    }

    @Entity
    @Table(name = "parcels")
    static class Parcel {
        @Id
        String id;

        String status;
    }

    @Bean
    @Profile("JDBC")
    Store jdbcParcels(JdbcTemplate sql) {
        return (id, status) -> sql.update("UPDATE parcels SET status = ? WHERE id = ?", status, id);
    }

    @Bean
    @Profile("JPA")
    Store jpaParcels(EntityManagerFactory factory) {
        var entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
        return (id, status) -> entities.find(Parcel.class, id).status = status;
    }

    @Bean
    @Profile("MYBATIS")
    Store myBatisParcels(DataSource database) throws Exception {
        SqlSessionFactoryBean builder = new SqlSessionFactoryBean();
        builder.setDataSource(database);
        SqlSessionFactory factory = builder.getObject();
        factory.getConfiguration().addMapper(Store.class);
        return new SqlSessionTemplate(factory, ExecutorType.BATCH).getMapper(Store.class);
    }
}
