package com.example.host;

import static java.util.Objects.requireNonNull;

import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.security.Security;
import java.util.List;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.cache.CacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;
import org.springframework.web.servlet.handler.AbstractUrlHandlerMapping;
import org.springframework.web.servlet.mvc.method.RequestMappingInfoHandlerMapping;

/** Prints what a library could change in an application, one fact a line. */
public final class Inventory {
    public static final String PREFIX = "The host has the ";

    /** System properties that differ between any two runs. */
    private static final List<String> OF_THE_RUN =
            List.of("PID", "java.class.path", "sun.java.command", "catalina.base", "catalina.home");

    private Inventory() {}

    static void print(ApplicationContext application) throws ReflectiveOperationException {
        for (String name : application.getBeanDefinitionNames()) {
            print("bean", name, String.valueOf(application.getType(name)).replaceAll("\\$\\$.*|\\$Proxy\\d+", ""));
        }
        for (CacheManager caches :
                application.getBeansOfType(CacheManager.class).values()) {
            for (String name : caches.getCacheNames()) {
                print(
                        "cache",
                        name,
                        requireNonNull(caches.getCache(name))
                                .getNativeCache()
                                .getClass()
                                .getName());
            }
        }
        application
                .getBeansOfType(RequestMappingInfoHandlerMapping.class)
                .values()
                .forEach(
                        routes -> routes.getHandlerMethods().forEach((route, method) -> print("route", route, method)));
        application
                .getBeansOfType(AbstractUrlHandlerMapping.class)
                .values()
                .forEach(routes -> routes.getHandlerMap()
                        .forEach((route, handler) ->
                                print("route", route, handler.getClass().getName())));
        application.getBean(LoggingSystem.class).getLoggerConfigurations().stream()
                .filter(logger -> logger.getConfiguredLevel() != null)
                .forEach(logger -> print("logger", logger.getName(), logger.getEffectiveLevel()));
        System.getProperties().stringPropertyNames().stream()
                .filter(name -> !OF_THE_RUN.contains(name))
                .forEach(name -> print("system property", name, System.getProperty(name)));
        for (String name : List.of("networkaddress.cache.ttl", "networkaddress.cache.negative.ttl")) {
            print("security property", name, String.valueOf(Security.getProperty(name)));
        }
        ManagementFactory.getPlatformMBeanServer()
                .queryNames(null, null)
                .forEach(name -> print("MBean", name.getDomain(), name.getKeyProperty("type")));
        for (String name : List.of("com.hazelcast", "dev.dispatch.shaded.com.hazelcast")) {
            if (ClassUtils.isPresent(name + ".internal.util.Clock", null)) {
                Field clock = Class.forName(name + ".internal.util.Clock").getDeclaredField("CLOCK");
                clock.setAccessible(true);
                print("clock", name, clock.get(null).getClass().getSimpleName());
            }
        }
    }

    private static void print(String kind, Object name, Object value) {
        System.out.printf("%s%s %s: %s%n", PREFIX, kind, name, value);
    }
}
