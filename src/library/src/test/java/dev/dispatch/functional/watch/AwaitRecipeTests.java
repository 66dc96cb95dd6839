package dev.dispatch.functional.watch;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.engine.spring.EngineInternals;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Ended;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.BeanUtils;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Runs the code by which the Javadoc of {@link Workers#findEnded} awaits a result. */
@Slow
class AwaitRecipeTests {
    private static final Path JAVADOC = Path.of("src/library/src/main/java/dev/dispatch/worker/Workers.java");
    private static final Pattern RECIPE = Pattern.compile("Optional<Ended<Export>> result = [^;]*;");

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    record Export(String id, String file) {}

    interface Poll {
        Optional<Ended<Export>> once(Workers<Export> exports, String name, String id);
    }

    @Import(EngineInternals.EngineOnly.class)
    static class Application {
        @Bean
        Worker<Export> exports() {
            return (export, turn) -> {
                turn.finish();
                return new Export(export.id(), export.id() + ".csv");
            };
        }
    }

    @Test
    void callerGetsTheResultOfItsOwnJobAlthoughTheNameWasUsedBefore(@TempDir Path folder) throws Exception {
        Poll poll = compileRecipe(folder);
        HikariDataSource pool = dispatch.pool(dispatch.memoryDatabase());
        var instance = dispatch.application(Application.class).storingIn(pool).run();
        Workers<Export> exports = workers(instance, "exports");
        TransactionTemplate transaction = new TransactionTemplate(new JdbcTransactionManager(pool));

        for (int job = 0; job < 20; job++) {
            String id = "job-" + job;
            transaction.executeWithoutResult(status -> {
                exports.onCommit().enlist("Ada", new Export(id, ""));
                // The workers are the same just after the commit, but a test could not rely on that moment
                assertThat(CompletableFuture.supplyAsync(
                                        () -> poll.once(exports, "Ada", id),
                                        Thread.ofPlatform().daemon()::start)
                                .join())
                        .isEmpty();
            });

            Optional<Ended<Export>> result =
                    await().pollDelay(Duration.ZERO).until(() -> poll.once(exports, "Ada", id), Optional::isPresent);

            assertThat(result.orElseThrow().state().file()).isEqualTo(id + ".csv");
        }
    }

    private static Poll compileRecipe(Path folder) throws Exception {
        Matcher recipe = RECIPE.matcher(Files.readString(JAVADOC));
        assertThat(recipe.find()).as("the Javadoc has the recipe").isTrue();
        String source = """
                import dev.dispatch.functional.watch.AwaitRecipeTests.*;
                import dev.dispatch.worker.*;
                import java.util.Optional;

                class DocumentedPoll implements Poll {
                    public Optional<Ended<Export>> once(Workers<Export> exports, String name, String id) {
                        %s
                        return result;
                    }
                }
                """.formatted(recipe.group());
        return (Poll) BeanUtils.instantiateClass(RecipeCompiler.compile(folder, "DocumentedPoll", source));
    }
}
