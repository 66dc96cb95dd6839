package dev.dispatch.functional.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dispatch.engine.spring.EngineInternals;
import dev.dispatch.engine.spring.UnstartedApplication;
import dev.dispatch.worker.WorkerInstances;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.web.servlet.function.RouterFunction;

/** An application with {@code dispatch.enabled=false}. */
class DisabledEngineTests {
    record Service(Workers<String> devices) {}

    @ParameterizedTest
    @ValueSource(strings = {"false", "off"})
    void applicationStartsWithoutEngineAndConsoleAndCallsFailInOneLine(String value) {
        new WebApplicationContextRunner()
                .withUserConfiguration(UnstartedApplication.class)
                .withBean(Service.class)
                .withPropertyValues("dispatch.enabled=" + value, "dispatch.store.type=application")
                .run(application -> {
                    assertThat(application).doesNotHaveBean(RouterFunction.class);
                    assertThat(EngineInternals.hasEngine(application)).isFalse();
                    Workers<String> devices = application.getBean(Service.class).devices();
                    assertThat(List.<ThrowingCallable>of(
                                    () -> devices.enlist("Ada", ""),
                                    () -> devices.put("Ada", ""),
                                    () -> devices.onCommit().enlist("Ada", ""),
                                    () -> devices.find("Ada"),
                                    () -> devices.watch("Ada", found -> {}),
                                    () -> devices.stream(),
                                    () -> devices.terminate("Ada")))
                            .allSatisfy(call -> assertThatThrownBy(call)
                                    .isInstanceOf(WorkersUnavailableException.class)
                                    .hasMessage("The workers of devices cannot be used, as dispatch.enabled=false"));
                    assertThatThrownBy(application.getBean(WorkerInstances.class)::names)
                            .isInstanceOf(WorkersUnavailableException.class)
                            .hasMessageContaining("dispatch.enabled=false");
                });
    }

    @Test
    void beanOfTheInstancesLeavesItsNameToTheApplicationAndCanBeProxied() {
        new WebApplicationContextRunner()
                .withUserConfiguration(UnstartedApplication.class)
                .withBean("dispatchInstances", String.class, () -> "Own")
                .withPropertyValues("dispatch.enabled=false")
                .run(application -> {
                    ProxyFactory aspect = new ProxyFactory(application.getBean(WorkerInstances.class));
                    aspect.setProxyTargetClass(true);
                    assertThat(aspect.getProxy()).isInstanceOf(WorkerInstances.class);
                    assertThat(application.getBean("dispatchInstances")).isEqualTo("Own");
                });
    }
}
