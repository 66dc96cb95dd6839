package dev.dispatch.engine.spring;

import dev.dispatch.worker.Workers;
import jakarta.servlet.http.HttpServletRequest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.Ordered;
import org.springframework.web.accept.ApiVersionStrategy;
import org.springframework.web.cors.CorsConfigurationSource;
import org.springframework.web.servlet.HandlerExecutionChain;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.HandlerMapping;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.support.RouterFunctionMapping;

/**
 * Exempts the console from the API versioning of the application. This mapping takes only the requests that Spring's
 * own mapping would refuse for their version, so the router functions of the application keep all other requests. If
 * such a function shares a path with the console, the console answers the requests without a valid version.
 *
 * <p>This class does not extend {@link RouterFunctionMapping}, because applications may inject that bean by its type.
 */
final class ConsoleMapping implements HandlerMapping, Ordered {
    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final ApiVersionStrategy versions;
    private final HandlerMapping unversioned;
    private final int order;

    ConsoleMapping(RouterFunction<?> console, RouterFunctionMapping original, ApiVersionStrategy versions) {
        this.versions = versions;
        this.unversioned = new Unversioned(console, original);
        this.order = Math.max(original.getOrder(), HIGHEST_PRECEDENCE + 1) - 1;
    }

    @Override
    public @Nullable HandlerExecutionChain getHandler(HttpServletRequest request) throws Exception {
        return hasValidVersion(request) ? null : unversioned.getHandler(request);
    }

    private boolean hasValidVersion(HttpServletRequest request) {
        try {
            versions.resolveParseAndValidateVersion(request);
            return true;
        } catch (RuntimeException e) {
            // Spring's mappings report this error, unless the request is for the console
            log.trace("{} has no valid API version; trying the console", request.getRequestURI(), e);
            return false;
        }
    }

    @Override
    public boolean usesPathPatterns() {
        return true;
    }

    @Override
    public int getOrder() {
        return order;
    }

    /** Has the interceptors and CORS rules of the original, because the application may guard the console with them. */
    private static final class Unversioned extends RouterFunctionMapping {
        Unversioned(RouterFunction<?> console, RouterFunctionMapping original) {
            super(console);
            HandlerInterceptor[] interceptors = original.getAdaptedInterceptors();
            if (interceptors != null) {
                setInterceptors((Object[]) interceptors);
                initInterceptors(); // an application context would add the MappedInterceptor beans a second time
            }
            CorsConfigurationSource cors = original.getCorsConfigurationSource();
            if (cors != null) {
                setCorsConfigurationSource(cors);
            }
            setCorsProcessor(original.getCorsProcessor());
        }
    }
}
