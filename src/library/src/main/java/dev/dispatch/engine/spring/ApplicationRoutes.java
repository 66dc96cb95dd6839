package dev.dispatch.engine.spring;

import dev.dispatch.worker.Workers;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.web.bind.annotation.RequestMethod;
import org.springframework.web.servlet.HandlerMapping;
import org.springframework.web.servlet.function.RequestPredicate;
import org.springframework.web.servlet.function.RequestPredicates;
import org.springframework.web.servlet.function.ServerRequest;
import org.springframework.web.servlet.handler.AbstractUrlHandlerMapping;
import org.springframework.web.servlet.mvc.method.RequestMappingInfo;
import org.springframework.web.servlet.mvc.method.RequestMappingInfoHandlerMapping;

/**
 * Matches the routes that an application has at or below the path of the console. Spring MVC asks router functions
 * first, so the console would hide these routes. A catch-all such as {@code /**} does not count: it would hide the
 * whole console.
 */
final class ApplicationRoutes implements RequestPredicate, SmartInitializingSingleton {
    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final String path;
    private final ObjectProvider<HandlerMapping> mappings;
    private volatile RequestPredicate routes = request -> false;

    ApplicationRoutes(String path, ObjectProvider<HandlerMapping> mappings) {
        this.path = path;
        this.mappings = mappings;
    }

    @Override
    public void afterSingletonsInstantiated() {
        for (HandlerMapping mapping : mappings) {
            if (mapping instanceof RequestMappingInfoHandlerMapping controllers) {
                for (RequestMappingInfo route : controllers.getHandlerMethods().keySet()) {
                    route.getPatternValues()
                            .forEach(pattern ->
                                    add(pattern, route.getMethodsCondition().getMethods()));
                }
            } else if (mapping instanceof AbstractUrlHandlerMapping urls) {
                urls.getHandlerMap().keySet().forEach(pattern -> add(pattern, Set.of()));
            }
        }
    }

    /** Adds a route of the application. An empty set of methods matches all methods. */
    private synchronized void add(String pattern, Set<RequestMethod> methods) {
        if ((pattern + "/").startsWith(path + "/")) {
            log.warn(
                    "The application's route {} wins over the console of Dispatch; dispatch.web.path moves the console",
                    pattern);
            routes = routes.or(RequestPredicates.path(pattern)
                    .and(request -> methods.isEmpty() || methods.contains(RequestMethod.resolve(request.method()))));
        }
    }

    @Override
    public boolean test(ServerRequest request) {
        return routes.test(request);
    }
}
