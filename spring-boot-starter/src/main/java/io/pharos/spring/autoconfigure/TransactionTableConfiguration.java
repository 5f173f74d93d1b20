package io.pharos.spring.autoconfigure;

import io.pharos.spring.internal.PharosProperties;
import java.util.Objects;
import javax.sql.DataSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.util.StringUtils;

/** Answers transaction checks from the table that {@code pharos.producer.transaction-table} names. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(name = "org.springframework.jdbc.datasource.DataSourceUtils")
@Conditional(TransactionTableConfiguration.HasTable.class)
final class TransactionTableConfiguration {
    static final String BEAN = "pharosTransactionTable";

    static final class HasTable implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return StringUtils.hasText(Binder.get(context.getEnvironment())
                    .bind("pharos.producer.transaction-table", String.class)
                    .orElse(""));
        }
    }

    @Bean(BEAN)
    JdbcTransactionTable table(
            ObjectProvider<DataSource> databases,
            ObjectProvider<PlatformTransactionManager> managers,
            PharosProperties properties) {
        DataSource database = databases.getIfUnique();
        if (database == null) {
            throw new IllegalStateException("pharos.producer.transaction-table needs one DataSource bean; configure"
                    + " spring.datasource, or mark the database of the transactions as @Primary");
        }
        PharosProperties.Producer producer = properties.producer();
        return new JdbcTransactionTable(
                database,
                Objects.requireNonNull(producer.transactionTable()),
                producer.transactionRetention(),
                new TableTransactions(database, managers));
    }
}
