package dev.dispatch.center.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dispatch.center.settings.CenterProperties;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.testing.TestSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.tomcat.util.threads.VirtualThreadExecutor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.core.io.ClassPathResource;
import org.springframework.mock.env.MockEnvironment;

class WebConfigurationTests {
    @Test
    void folderThatSpringBootCreatedIsDeleted() throws IOException {
        Path folder = Files.createTempDirectory("tomcat-docbase.4900.");

        WebConfiguration.deleteIfTemporary(folder.toFile());

        assertThat(folder).doesNotExist();
    }

    @Test
    void folderOfTheUserIsKept(@TempDir Path project) throws IOException {
        Path configured = Files.createDirectory(project.resolve("tomcat.4900.123"));
        Path documents = Files.createDirectory(project.resolve("public"));

        WebConfiguration.deleteIfTemporary(configured.toFile());
        WebConfiguration.deleteIfTemporary(documents.toFile());

        assertThat(configured).exists();
        assertThat(documents).exists();
    }

    @Test
    void requestsUseVirtualThreads() {
        assertThat(hasVirtualThreads(new MockEnvironment())).isTrue();
    }

    @Test
    void virtualThreadsCanBeSwitchedOff() {
        MockEnvironment environment = new MockEnvironment().withProperty("spring.threads.virtual.enabled", "false");

        assertThat(hasVirtualThreads(environment)).isFalse();
    }

    /** With this setting, the build would compute beans that always use virtual threads. */
    @Test
    void beanDefinitionsDoNotFixTheKindOfThreads() throws IOException {
        assertThat(new YamlPropertySourceLoader()
                        .load("application", new ClassPathResource("dispatch/application.yaml")))
                .noneMatch(settings -> settings.containsProperty("spring.threads.virtual.enabled"));
    }

    @Test
    void proxiesAreAddressesOrRanges() {
        List<String> proxies = TestSettings.of(
                        CenterProperties.class, "dispatch.trusted-proxies=127.0.0.1, 10.0.0.0/8,::1,fd00::/64,")
                .trustedProxies();

        assertThat(WebConfiguration.forwardedHeaders(proxies)
                        .getInternalProxies()
                        .split(", "))
                .containsExactlyInAnyOrder("127.0.0.1/32", "10.0.0.0/8", "::1/128", "fd00::/64");
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost", "10.0.0.0/33", "10.0.0.256"})
    void otherProxiesAreRefused(String proxy) {
        assertThatThrownBy(() -> WebConfiguration.forwardedHeaders(List.of(proxy)))
                .isInstanceOf(StartRefusedException.class)
                .hasMessage(
                        "DISPATCH_TRUSTED_PROXIES=%s: must be addresses or ranges such as 10.0.0.8/30, comma-separated",
                        proxy);
    }

    private static boolean hasVirtualThreads(MockEnvironment environment) {
        TomcatServletWebServerFactory factory = new TomcatServletWebServerFactory();
        WebConfiguration.useVirtualThreads(factory, environment);
        AtomicReference<@Nullable Executor> executor = new AtomicReference<>();
        factory.addProtocolHandlerCustomizers(handler -> executor.set(handler.getExecutor()));
        factory.getWebServer().destroy();
        return executor.get() instanceof VirtualThreadExecutor;
    }
}
