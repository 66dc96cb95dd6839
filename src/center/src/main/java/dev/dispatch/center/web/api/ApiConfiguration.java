package dev.dispatch.center.web.api;

import java.util.List;
import org.springframework.boot.jackson.autoconfigure.JsonMapperBuilderCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.converter.ByteArrayHttpMessageConverter;
import org.springframework.http.converter.HttpMessageConverters;
import org.springframework.http.converter.ResourceHttpMessageConverter;
import org.springframework.http.converter.json.JacksonJsonHttpMessageConverter;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.cfg.CoercionAction;
import tools.jackson.databind.cfg.CoercionInputShape;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.type.LogicalType;

/** Makes the API strict: it rejects unknown or duplicate fields and parameters, and values of the wrong type. */
@Configuration(proxyBeanMethods = false)
record ApiConfiguration(List<JsonMapperBuilderCustomizer> customizers) implements WebMvcConfigurer {
    private static final int MAX_JSON_BODY = 8_192;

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
                .withJsonConverter(new JacksonJsonHttpMessageConverter(bodyMapper()))
                .addCustomConverter(new ByteArrayHttpMessageConverter()) // API description, metrics
                .addCustomConverter(new ResourceHttpMessageConverter()); // SBOM
    }

    /** The bodies of the API are small. These limits are not in the shared mapper, which also reads the states. */
    private JsonMapper bodyMapper() {
        JsonMapper.Builder mapper = JsonMapper.builder(JsonFactory.builder()
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxDocumentLength(MAX_JSON_BODY)
                        .build())
                .build());
        customizers.forEach(customizer -> customizer.customize(mapper));
        return mapper.enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();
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
