package dev.dispatch.center.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.hook.StoreImport;
import dev.dispatch.testing.DatabaseSource;
import dev.dispatch.testing.Slow;
import java.lang.annotation.Target;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

/** A real process that is killed while it imports. */
@Slow
class KilledImportTests {
    /** Their states alone would not fit into the heap of the process. */
    private static final int HEROES = 200_000;

    private static final String WRITTEN = "All rows are written";

    @ParameterizedTest
    @DatabaseSource({"SQLITE", "POSTGRESQL"})
    void killedImportLeavesNothingAndRunsAgain(String database, @TempDir Path folder) throws Exception {
        TestStore store = TestStore.withoutHeroes(database, folder);
        store.addFormerHeroes(HEROES);
        Process center = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx40m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        HangsBeforeCommit.class.getName(),
                        store.url())
                .redirectErrorStream(true)
                .start();
        try {
            assertThat(center.inputReader(UTF_8)
                            .lines()
                            .peek(System.out::println)
                            .anyMatch(WRITTEN::equals))
                    .isTrue();
        } finally {
            center.destroyForcibly().waitFor();
        }
        assertThat(store.rows("dispatch_workers")).isEmpty();

        store.open();

        assertThat(store.number("SELECT count(*) FROM dispatch_workers")).isEqualTo(HEROES);
    }

    record HangsBeforeCommit(HeroImport heroes) implements StoreImport<Superhero> {
        public static void main(String[] args) {
            new TestStore(args[0])
                    .open(new HangsBeforeCommit(new HeroImport("dispatch", InstantSource.system(), refusal -> {})));
        }

        @Override
        public String kind() {
            return heroes.kind();
        }

        @Override
        public boolean check(Store store) {
            return heroes.check(store);
        }

        @Override
        public void run(Store store, Target<Superhero> target) {
            heroes.run(store, target);
            System.out.println(WRITTEN);
            new Semaphore(0).acquireUninterruptibly();
        }
    }
}
