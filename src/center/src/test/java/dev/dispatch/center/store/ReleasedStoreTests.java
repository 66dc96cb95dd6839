package dev.dispatch.center.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.center.superhero.TurnRules;
import dev.dispatch.center.superhero.roster.HeroRoster;
import dev.dispatch.grid.roster.WorkerSnapshot;
import dev.dispatch.grid.sql.dialect.Dialects;
import dev.dispatch.grid.sql.pool.ConnectionPool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.simple.JdbcClient;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** What any version has stored opens whole. Each folder has the file that its commit left after a graceful stop. */
@ParameterizedClass
@ValueSource(strings = {"9602d68", "bd7e38c7", "962c71c0", "5d735c8a", "9ad7f5fa", "a7887636", "fcaee9ec"})
class ReleasedStoreTests {
    private static final Path RELEASED = Path.of("src/center/src/test/resources/released");
    private static final TurnRules RULES = new TurnRules(Duration.ofSeconds(1), 0.25, 0.5, 40, 40);
    private static final int PARTITIONS = 53;

    private record Row(
            int roster,
            String name,
            int turns,
            @Nullable Long endedAt,
            @Nullable String endedBy) {}

    @TempDir
    Path folder = Path.of("");

    private ConnectionPool pool = ConnectionPool.postgresql("jdbc:postgresql:unused", null, null);
    private HeroDatabase database = new HeroDatabase(pool, Dialects.SQLITE, "", "");

    private final Path files;

    ReleasedStoreTests(String version) {
        files = RELEASED.resolve(version);
    }

    @BeforeEach
    void open() throws IOException {
        Path file = Files.copy(files.resolve("heroes.sqlite.db"), folder.resolve("heroes.db"));
        pool = ConnectionPool.sqlite(file, false);
        database = new HeroDatabase(pool, Dialects.SQLITE, file.toString(), "dispatch");
        database.migrate();
        database.runs().open(System::currentTimeMillis, RULES, PARTITIONS, true, false);
    }

    @AfterEach
    void close() {
        pool.close();
    }

    /** Compares them with what the API of that version returned later. */
    @Test
    void livingHeroesGoOnAsInTheVersionThatStoredThem() throws IOException {
        JsonMapper json = new JsonMapper();
        JsonNode heroes = json.readTree(Files.readString(files.resolve("living-heroes.json")));

        assertThat(heroes).isNotEmpty().allSatisfy(hero -> {
            WorkerSnapshot now =
                    goOn(hero.get("name").asString(), hero.get("turns").asInt());
            ObjectNode present = json.valueToTree(now.state());
            present.put("name", now.name());
            present.put("turns", now.turns());
            present.put("enlistedAt", Instant.ofEpochMilli(now.enlistedAt()).toString());
            assertThat(present.retain(hero.propertyNames())).isEqualTo(hero);
        });
    }

    /** The hero after that many turns. */
    private WorkerSnapshot goOn(String name, int turns) {
        int key = rows().stream()
                .filter(row -> row.name().equals(name))
                .findFirst()
                .orElseThrow()
                .roster();
        HeroRoster roster = database.load(key, System.currentTimeMillis(), true);
        WorkerSnapshot hero = Objects.requireNonNull(roster.find(name));
        while (hero.turns() < turns) {
            roster.replay(hero.nextTurnAt(), 0, RULES);
            hero = Objects.requireNonNull(roster.find(name));
        }
        return hero;
    }

    @Test
    void endedHeroesStayAsTheyWere() {
        assertThat(rows())
                .filteredOn(row -> row.endedBy() != null)
                .hasSize(15)
                .allSatisfy(row -> assertThat(database.find(row.roster(), row.name()))
                        .hasValueSatisfying(hero -> assertThat(new Row(
                                        row.roster(), hero.name(), hero.turns(), hero.endedAt(), "" + hero.cause()))
                                .isEqualTo(row)));
    }

    private List<Row> rows() {
        return JdbcClient.create(pool)
                .sql("SELECT * FROM heroes")
                .query(Row.class)
                .list();
    }
}
