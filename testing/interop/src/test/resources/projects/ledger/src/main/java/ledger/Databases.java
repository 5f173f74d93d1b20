package ledger;

import com.alibaba.druid.pool.DruidDataSource;
import com.zaxxer.hikari.HikariDataSource;
import java.util.Map;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

/** One pool, or a router over the pools of two tenants. */
@Configuration
class Databases {
    static final ThreadLocal<String> TENANT = new InheritableThreadLocal<>();

    private static final int CONNECTIONS = 3;
    private static final int WAIT_MILLIS = 30_000;

    @Bean
    DataSource dataSource(
            @Value("${pool}") String pool, @Value("${url}") String url, @Value("${tenant-url:}") String tenantUrl) {
        DataSource main = pool(pool, url);
        if (tenantUrl.isEmpty()) {
            return main;
        }
        AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return TENANT.get();
            }
        };
        router.setTargetDataSources(Map.of("main", main, "tenant", pool(pool, tenantUrl)));
        router.setDefaultTargetDataSource(main);
        return router;
    }

    private static DataSource pool(String kind, String url) {
        if (kind.equals("HIKARI")) {
            HikariDataSource hikari = new HikariDataSource();
            hikari.setJdbcUrl(url);
            hikari.setMaximumPoolSize(CONNECTIONS);
            hikari.setConnectionTimeout(WAIT_MILLIS);
            return hikari;
        }
        DruidDataSource druid = new DruidDataSource();
        druid.setUrl(url);
        druid.setMaxActive(CONNECTIONS);
        druid.setMaxWait(WAIT_MILLIS);
        return druid;
    }
}
