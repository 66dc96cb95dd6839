package dev.dispatch.center.web;

import dev.dispatch.center.cluster.LocalCenter;
import dev.dispatch.center.settings.CenterProperties;
import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.settings.ListenAddress;
import dev.dispatch.settings.StartRefusedException;
import java.io.File;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.catalina.Context;
import org.apache.catalina.Lifecycle;
import org.apache.catalina.valves.RemoteIpValve;
import org.apache.tomcat.util.buf.EncodedSolidusHandling;
import org.apache.tomcat.util.threads.VirtualThreadExecutor;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.util.FileSystemUtils;

/** Configures the web server. */
@Configuration(proxyBeanMethods = false)
class WebConfiguration {
    private static final int SEND_BUFFER = 128 * 1024;

    @Bean
    WebServerFactoryCustomizer<TomcatServletWebServerFactory> webServer(
            LocalCenter local, DispatchProperties properties, CenterProperties settings, Environment environment) {
        return factory -> {
            factory.setPort(local.port());
            factory.setAddress(ListenAddress.bindAddress(properties));
            // a hero's name may contain slashes and backslashes; its URL has them percent-encoded in one segment
            factory.addConnectorCustomizers(connector -> {
                connector.setEncodedSolidusHandling(EncodedSolidusHandling.PASS_THROUGH.getValue());
                connector.setEncodedReverseSolidusHandling(EncodedSolidusHandling.PASS_THROUGH.getValue());
                // the system's default grows to megabytes, all outdated, for a viewer that does not read
                connector.setProperty("socket.txBufSize", String.valueOf(SEND_BUFFER));
            });
            useVirtualThreads(factory, environment);
            if (!settings.trustedProxies().isEmpty()) {
                factory.addEngineValves(forwardedHeaders(settings.trustedProxies()));
            }
            factory.addContextCustomizers(context -> {
                context.getParent().getPipeline().addValve(new ProblemValve());
                deleteTemporaryFolders(context);
            });
        };
    }

    /**
     * Spring Boot would decide this when it computes bean definitions at build time, so users could not switch it off.
     */
    static void useVirtualThreads(TomcatServletWebServerFactory factory, Environment environment) {
        if (environment.getProperty("spring.threads.virtual.enabled", boolean.class, true)) {
            factory.addProtocolHandlerCustomizers(
                    handler -> handler.setExecutor(new VirtualThreadExecutor("tomcat-handler-")));
        }
    }

    /**
     * Takes client, scheme and port from the {@code X-Forwarded-*} headers of these proxies. Not the host: a page of a
     * rebound DNS name could send that header from a browser beside the proxy.
     */
    static RemoteIpValve forwardedHeaders(List<String> proxies) {
        RemoteIpValve valve = new RemoteIpValve();
        valve.setPortHeader("X-Forwarded-Port");
        try {
            valve.setInternalProxies(proxies.stream()
                    .filter(proxy -> !proxy.isBlank())
                    .map(WebConfiguration::range)
                    .collect(Collectors.joining(",")));
            return valve;
        } catch (IllegalArgumentException e) {
            throw new StartRefusedException(
                    "DISPATCH_TRUSTED_PROXIES=%s: must be addresses or ranges such as 10.0.0.8/30, comma-separated"
                            .formatted(String.join(",", proxies)));
        }
    }

    /** The valve would read a list without any prefix length as a regular expression. */
    private static String range(String proxy) {
        if (proxy.matches("[^:]*\\p{Alpha}[^:]*")) {
            throw new IllegalArgumentException(
                    "A name is resolved only once, and perhaps to another family of addresses");
        }
        return proxy.contains("/") ? proxy : proxy + (proxy.contains(":") ? "/128" : "/32");
    }

    /**
     * There are no uploads, JSPs or files to serve, so Tomcat does not use its folders. A killed process would leave
     * them behind.
     */
    private static void deleteTemporaryFolders(Context context) {
        deleteIfTemporary(new File(context.getDocBase()));
        context.setDocBase(null);
        context.addLifecycleListener(event -> {
            if (event.getType().equals(Lifecycle.AFTER_START_EVENT)) {
                deleteIfTemporary(context.getCatalinaBase());
            }
        });
    }

    /**
     * Deletes a folder that Spring Boot has created for Tomcat. Others, such as "public" or a configured folder, belong
     * to the user.
     */
    static void deleteIfTemporary(File folder) {
        File parent = folder.getAbsoluteFile().getParentFile();
        boolean isTemporary = folder.getName().matches("tomcat(-docbase)?\\.\\d+\\..+")
                && new File(System.getProperty("java.io.tmpdir"))
                        .getAbsoluteFile()
                        .equals(parent);
        if (isTemporary) {
            FileSystemUtils.deleteRecursively(folder);
        }
    }
}
