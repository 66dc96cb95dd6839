package dev.dispatch.starter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.testing.FreePorts;
import dev.dispatch.testing.Nightly;
import dev.dispatch.testing.PostgresqlServer;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.ClassUtils;

/** A program that was compiled against a released starter runs on today's, and continues with what it stored. */
class ReleasedProgramIT {
    /** A release that cannot share a cluster with today's version. */
    static final String RELEASE = "732c7881";

    /** {@code lastLine} is what the program prints when its work is done. */
    private record Release(String commit, String mainClass, String lastLine, List<Path> libraries) {
        Path source() {
            return SOURCES.resolve(commit).resolve(ClassUtils.getShortName(mainClass) + ".java");
        }
    }

    private static final Release SHOP =
            new Release(RELEASE, "com.example.shop.Shop", "The shop is open", Builds.TEST_LIBRARIES);
    private static final Release BANK =
            new Release("5596eab3", "com.example.bank.Bank", "The bank is open", Builds.TEST_LIBRARIES);
    private static final Release POST =
            new Release("5d735c8a", "com.example.post.Post", "The post office is open", Builds.TEST_LIBRARIES);
    private static final Release AUCTION =
            new Release("a7887636", "com.example.auction.Auction", "The auction is open", Builds.TEST_LIBRARIES);
    private static final Path SOURCES = Path.of("src/starter/src/test/resources/released");
    private static final int SIGTERM_STATUS = 143;

    private final Path folder;
    private final int port = FreePorts.first();

    ReleasedProgramIT(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void programOf732c7881StillCompiles() throws IOException {
        compile(SHOP, Host.JAR);
    }

    @Test
    void programOf5596eab3StillCompiles() throws IOException {
        compile(BANK, Host.JAR);
    }

    @Test
    void programOf5d735c8aStillCompiles() throws IOException {
        compile(POST, Host.JAR);
    }

    @Test
    void programOfA7887636StillCompiles() throws IOException {
        compile(AUCTION, Host.JAR);
    }

    @Test
    @Nightly
    void compiledProgramOf732c7881ContinuesAfterAFullStop() throws Exception {
        String database = PostgresqlServer.shared().createDatabase();
        Path released = Builds.starter(SHOP.commit(), folder);
        compile(SHOP, released);
        String tested = "Tested [at=1, cron=3, every=3, fail=0, later=2, never=0, once=1]";

        try (Program before = start(SHOP, released, database)) {
            before.awaitOutput(SHOP.lastLine());
            assertThat(start(SHOP, Host.JAR, database).awaitExit(1))
                    .as("today's version beside the released one")
                    .contains("stop all")
                    .doesNotContain("Enlisted");
            assertThat(stop(before))
                    .contains(tested, "Enlisted 3", "[Ada 1 3.00 paused, Bob 1 1.50 asleep, Cy 1 1.50 scheduled]");
        }
        assertThat(run(SHOP, Host.JAR, database))
                .contains(tested, "Enlisted 0", "[Ada 2 6.00 paused, Bob 1 1.50 asleep, Cy 1 1.50 scheduled]");
    }

    @Test
    void programOf5596eab3ContinuesFromTheLatestRelease() throws Exception {
        assertBankContinuesFrom(Builds.latestCompatibleStarter(folder));
    }

    @Test
    @Nightly
    void compiledProgramOf5596eab3ContinuesAfterAFullStop() throws Exception {
        assertBankContinuesFrom(Builds.starter(BANK.commit(), folder));
    }

    private void assertBankContinuesFrom(Path released) throws IOException, InterruptedException {
        String database = PostgresqlServer.shared().createDatabase();
        compile(BANK, released);
        List<String> atEachStart = List.of(
                "Tested [Ada=400, Bob=20] with 1 dead letter at 2027-01-01T00:00:01Z",
                "Rejected: Too low",
                "The mailbox of Cy is full",
                "Events [accounts/Ada rejected Withdrawal, transfers/Stuck gave up after 2]",
                "Jobs [bank.audit, interest]");

        String before = run(BANK, released, database);
        assertThat(before).contains(atEachStart).contains("Accounts [Ada=400, Bob=23, Cy=0, Dee=1]");
        String nextInterest = before.lines()
                .filter(line -> line.startsWith("Next interest at "))
                .findAny()
                .orElseThrow();

        assertThat(run(BANK, Host.JAR, database))
                .contains(atEachStart)
                .contains("Accounts [Ada=300, Bob=46, Cy=5, Dee=1]", nextInterest);
    }

    @Test
    void programOf5d735c8aContinuesFromTheLatestRelease() throws Exception {
        assertPostContinuesFrom(Builds.latestCompatibleStarter(folder));
    }

    @Test
    @Nightly
    void compiledProgramOf5d735c8aContinuesAfterAFullStop() throws Exception {
        assertPostContinuesFrom(Builds.starter(POST.commit(), folder));
    }

    private void assertPostContinuesFrom(Path released) throws IOException, InterruptedException {
        String database = PostgresqlServer.shared().createDatabase();
        compile(POST, released);
        String outcomes = "[Ada delivered, Bob returned after a failure, Cy gave up, Dee terminated]";

        assertThat(run(POST, released, database))
                .contains(
                        "Tested " + outcomes,
                        "Found [Ada unknown, Bob unknown, Cy unknown, Dee unknown]",
                        "Parcels " + outcomes);
        assertThat(run(POST, Host.JAR, database))
                .contains("Tested " + outcomes, "Found " + outcomes, "Parcels " + outcomes);
    }

    @Test
    void programOfA7887636ContinuesFromTheLatestRelease() throws Exception {
        String database = PostgresqlServer.shared().createDatabase();
        Path released = Builds.latestCompatibleStarter(folder);
        compile(AUCTION, released);
        List<String> atEachStart = List.of("Tested 100 bids", "The only instance runs the lot: true");

        assertThat(run(AUCTION, released, database)).contains(atEachStart).contains("Watched 100 bids");
        assertThat(run(AUCTION, Host.JAR, database)).contains(atEachStart).contains("Watched 200 bids");
    }

    @Test
    void jpaProgramOf5596eab3AnswersAllConcurrentRequests(@TempDir Path project) throws Exception {
        Release cinema = cinema(project);
        compile(cinema, Host.JAR);

        assertAllSold(run(cinema, Host.JAR, PostgresqlServer.shared().createDatabase()), 1);
    }

    @Test
    @Nightly
    void compiledJpaProgramOf5596eab3ContinuesAfterAFullStop(@TempDir Path project) throws Exception {
        String database = PostgresqlServer.shared().createDatabase();
        Release cinema = cinema(project);
        Path released = Builds.starter(cinema.commit(), folder);
        compile(cinema, released);

        assertAllSold(run(cinema, released, database), 1);
        assertAllSold(run(cinema, Host.JAR, database), 2);
    }

    /** Has its own libraries, because JPA among those of the tests would change the other programs. */
    private static Release cinema(Path project) throws IOException, InterruptedException {
        return new Release("5596eab3", "com.example.cinema.Cinema", "The cinema is open", Host.JPA.resolve(project));
    }

    /**
     * A further start sells as much again, except that {@code put} replaces its sales, and {@code send} repeats its
     * keys.
     */
    private static void assertAllSold(String output, int starts) {
        assertThat(output.lines().filter(line -> line.matches("(Answers to|Sold by|Receipts) .*")))
                .as(
                        "first errors: %s",
                        output.lines()
                                .filter(line -> line.contains("ERROR"))
                                .limit(3)
                                .toList())
                .containsExactly(
                        "Answers to call: {200=400}",
                        "Answers to put: {200=80}",
                        "Answers to update: {200=80}",
                        "Answers to send: {200=80}",
                        "Answers to commit: {200=80}",
                        sold("call", 400 * starts),
                        sold("put", 40),
                        sold("update", 80 * starts),
                        sold("send", 80),
                        sold("commit", 80 * starts),
                        "Receipts " + 160 * starts);
    }

    private static String sold(String way, int seats) {
        return "Sold by %s: Sales[seats=%s, revenue=%s, day=2027-01-01]"
                .formatted(way, seats, BigDecimal.valueOf(950L * seats, 2));
    }

    private void compile(Release release, Path starter) throws IOException {
        Builds.compile(release.source(), Builds.classPath(folder, starter, release.libraries()), folder);
    }

    /** Lets the program do its work, stops it gracefully, and returns its output. */
    private String run(Release release, Path starter, String database) throws IOException, InterruptedException {
        try (Program program = start(release, starter, database)) {
            program.awaitOutput(release.lastLine());
            program.assertNoFindings();
            return stop(program);
        }
    }

    private Program start(Release release, Path starter, String database) throws IOException {
        return Program.java(
                folder,
                List.of(
                        "-cp",
                        Builds.classPath(folder, starter, release.libraries()),
                        release.mainClass(),
                        "--server.address=127.0.0.1",
                        "--server.port=0",
                        "--spring.datasource.url=" + database,
                        "--spring.datasource.username=" + PostgresqlServer.USER,
                        "--spring.datasource.password=" + PostgresqlServer.PASSWORD,
                        "--dispatch.store.type=application",
                        "--dispatch.cluster.discovery=database",
                        "--dispatch.bind-address=127.0.0.1",
                        "--dispatch.cluster.port=" + port));
    }

    private static String stop(Program program) throws IOException, InterruptedException {
        program.process().destroy();
        return program.awaitExit(SIGTERM_STATUS);
    }
}
