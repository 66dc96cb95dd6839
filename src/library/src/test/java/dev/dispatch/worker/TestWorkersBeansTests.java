package dev.dispatch.worker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.worker.Notebook.Note;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** Messages, events and clocks under {@link AutoConfigureTestWorkers}. */
@SpringJUnitConfig(TestWorkersBeansTests.Application.class)
class TestWorkersBeansTests {

    @AutoConfigureTestWorkers(start = "2027-01-01T00:00:00Z")
    static class Application {
        final List<DeadLetterEvent> events = new ArrayList<>();

        @Bean
        Notebook drafts(@Qualifier("copies") Workers<String> copies) {
            Notebook drafts = new Notebook();
            drafts.actions.put("a", turn -> copies.afterTurn(turn).send(turn.name(), new Note("copy", "key")));
            return drafts;
        }

        @Bean
        Notebook copies() {
            return new Notebook();
        }

        @EventListener
        void on(DeadLetterEvent event) {
            events.add(event);
        }
    }

    private final ApplicationContextRunner application =
            new ApplicationContextRunner().withUserConfiguration(Application.class);

    @MockitoBean
    @Nullable
    Clock mocked;

    @RepeatedTest(2)
    void kindsExchangeMessagesAndEachTestStartsWithoutKeysAndDeadLetters(
            @Qualifier("drafts") TestWorkers<String> drafts,
            @Qualifier("copies") TestWorkers<String> copies,
            @Autowired Application listener) {
        listener.events.clear();
        drafts.onCommit().send("?Bob", new Note("a"));
        drafts.pass(Duration.ZERO);
        assertThat(listener.events).hasSize(1).isEqualTo(drafts.deadLetters());

        drafts.send("Ada", new Note("a", "key"));
        assertThat(Notebook.read(copies, "Ada")).isEqualTo("copy");
    }

    @Test
    void applicationWithoutAClockGetsThatOfTheTest() {
        application.run(context -> {
            context.getBean("draftsWorkers", TestWorkers.class).pass(Duration.ofSeconds(5));
            assertThat(context.getBean(Clock.class).instant()).isEqualTo(Notebook.START.plusSeconds(5));
        });
    }

    @Test
    void systemClocksAreReplacedAndKeepTheirZones() {
        ZoneId tokyo = ZoneId.of("Asia/Tokyo");
        for (Clock system : List.of(Clock.system(tokyo), Clock.tickMillis(tokyo))) {
            application
                    .withBean(Clock.class, () -> system)
                    .run(context -> assertThat(context.getBean(Clock.class))
                            .returns(Notebook.START, Clock::instant)
                            .returns(tokyo, Clock::getZone));
        }
        application
                .withBean(InstantSource.class, InstantSource::system)
                .run(context -> assertThat(context.getBean(InstantSource.class).instant())
                        .isEqualTo(Notebook.START));
    }

    @Test
    void clocksThatATestBringsStay(@Autowired Clock injected) {
        assertThat(injected).isSameAs(mocked);
        Clock fixed = Clock.fixed(Instant.EPOCH, ZoneOffset.UTC);
        application
                .withBean(Clock.class, () -> fixed)
                .run(context -> assertThat(context.getBean(Clock.class)).isSameAs(fixed));
    }
}
