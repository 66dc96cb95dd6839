package dev.dispatch.engine.boot;

import dev.dispatch.worker.Worker;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.test.util.ReflectionTestUtils;

/** An application that lets a test act in the middle of the engine's start. */
@ImportAutoConfiguration(WorkersAutoConfiguration.class)
class HookedApplication {

    @Bean
    Worker<Integer> counters() {
        return (count, turn) -> count + 1;
    }

    /** The hook gets each new bean of the application and of its engine, and may replace the bean. It also gets the events of the engine. */
    static SpringApplicationBuilder of(int port, UnaryOperator<Object> hook) {
        BeanPostProcessor processor = new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                if (bean instanceof WorkerEngine engine) {
                    contextOf(engine).getBeanFactory().addBeanPostProcessor(this);
                    contextOf(engine).addApplicationListener(event -> {
                        var unused = hook.apply(event);
                    });
                }
                return hook.apply(bean);
            }
        };
        return new SpringApplicationBuilder(HookedApplication.class)
                .web(WebApplicationType.NONE)
                .initializers(context -> context.getBeanFactory().addBeanPostProcessor(processor))
                .properties(
                        "spring.config.name=none",
                        "dispatch.bind-address=127.0.0.1",
                        "dispatch.cluster.name=hooked-" + port,
                        "dispatch.cluster.port=" + port,
                        "dispatch.cluster.members=127.0.0.1:%d,127.0.0.1:%d".formatted(port, port + 1));
    }

    static EngineContext engine(ApplicationContext application) {
        return contextOf(application.getBean(WorkerEngine.class));
    }

    static EngineContext contextOf(WorkerEngine engine) {
        return (EngineContext) Objects.requireNonNull(ReflectionTestUtils.getField(engine, "context"));
    }
}
