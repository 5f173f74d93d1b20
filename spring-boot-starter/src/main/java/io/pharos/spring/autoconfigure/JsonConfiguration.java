package io.pharos.spring.autoconfigure;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.pharos.spring.PharosMessageConverter;
import io.pharos.spring.internal.PharosProperties;
import io.pharos.spring.internal.json.Jackson2Converter;
import io.pharos.spring.internal.json.Jackson3Converter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.util.ClassUtils;
import tools.jackson.databind.json.JsonMapper;

/**
 * Converts with the settings of the application's JSON mapper: that of Jackson 3, or else that of Jackson 2. The two
 * write some values differently, so all applications of one Boot release must use the same.
 */
@Configuration(proxyBeanMethods = false)
final class JsonConfiguration {
    private static final Logger LOG = LoggerFactory.getLogger(JsonConfiguration.class);
    private static final String BOOT_4_JSON = "org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration";

    @Bean
    @ConditionalOnMissingBean
    PharosMessageConverter pharosMessageConverter(BeanFactory beans, PharosProperties properties) {
        ObjectMapper bean = beans.getBeanProvider(ObjectMapper.class).getIfUnique();
        // A mapper for XML or YAML is an ObjectMapper too.
        ObjectMapper mapper = bean != null && "JSON".equals(bean.getFactory().getFormatName()) ? bean : null;
        if (!properties.useJackson2() && isPresent("tools.jackson.databind.json.JsonMapper")) {
            PharosMessageConverter converter = Jackson3.converter(beans, mapper == null && isPresent(BOOT_4_JSON));
            if (converter != null) {
                if (mapper != null) {
                    LOG.warn("payloads are converted with Jackson 3, not with the application's Jackson 2 mapper; to"
                            + " use that one, set pharos.use-jackson2=true");
                }
                return converter;
            }
        }
        return new Jackson2Converter(mapper != null ? mapper : Jackson2Converter.defaultMapper());
    }

    private static boolean isPresent(String className) {
        return ClassUtils.isPresent(className, JsonConfiguration.class.getClassLoader());
    }

    /** Loaded only if Jackson 3 is present. */
    private static final class Jackson3 {
        static @Nullable PharosMessageConverter converter(BeanFactory beans, boolean isDefault) {
            JsonMapper mapper = beans.getBeanProvider(JsonMapper.class).getIfUnique();
            if (mapper == null && isDefault) {
                mapper = JsonMapper.builder().findAndAddModules().build();
            }
            return mapper == null ? null : new Jackson3Converter(mapper);
        }
    }
}
