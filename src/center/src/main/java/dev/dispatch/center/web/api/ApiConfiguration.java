package dev.dispatch.center.web.api;

import org.springframework.boot.jackson.autoconfigure.JsonMapperBuilderCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.converter.ByteArrayHttpMessageConverter;
import org.springframework.http.converter.HttpMessageConverters;
import org.springframework.http.converter.ResourceHttpMessageConverter;
import org.springframework.http.converter.json.JacksonJsonHttpMessageConverter;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;
import tools.jackson.databind.cfg.CoercionAction;
import tools.jackson.databind.cfg.CoercionInputShape;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.type.LogicalType;

/** Makes the API strict: it rejects unknown or duplicate fields and parameters, and values of the wrong type. */
@Configuration(proxyBeanMethods = false)
record ApiConfiguration(JsonMapper mapper) implements WebMvcConfigurer {
    @Override
    public void addInterceptors(InterceptorRegistry registry) {
        registry.addInterceptor(new StrictParameterInterceptor()).addPathPatterns("/api/**");
    }

    /**
     * Registers only the converters that are used. By default, Spring also prepares XML and YAML, because the API
     * description brings libraries for them.
     */
    @Override
    public void configureMessageConverters(HttpMessageConverters.ServerBuilder builder) {
        builder.disableDefaults()
                .withJsonConverter(new JacksonJsonHttpMessageConverter(mapper))
                .addCustomConverter(new ByteArrayHttpMessageConverter()) // API description, metrics
                .addCustomConverter(new ResourceHttpMessageConverter()); // SBOM
    }

    /**
     * Rejects numbers and booleans where a text is expected. The other rules are properties of {@code spring.jackson}.
     */
    @Bean
    static JsonMapperBuilderCustomizer strictTexts() {
        return mapper -> mapper.withCoercionConfig(
                LogicalType.Textual,
                text -> text.setCoercion(CoercionInputShape.Integer, CoercionAction.Fail)
                        .setCoercion(CoercionInputShape.Float, CoercionAction.Fail)
                        .setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail));
    }
}
