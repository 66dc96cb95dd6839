package dev.dispatch.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.testing.FreePorts;
import dev.dispatch.testing.Nightly;
import dev.dispatch.testing.PostgresqlServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.web.client.HttpServerErrorException;
import org.springframework.web.client.RestClient;

/**
 * Runs the recipe for brokers, as it stands in {@code docs/library/recipes.md}, against Kafka. The broker and the
 * application are processes with a class path of their own, so no other test downloads or configures a broker. The
 * consumer has only the settings of the recipe, unless a test sets a wrong one.
 */
@Nightly
class BrokerRecipeIT {
    private static final Path RESOURCES = Path.of("src/starter/src/test/resources/broker");
    private static final String CLUSTER_ID = "cGF5bWVudHMtYnJva2VyMQ";
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** Ada's payments exceed her mailbox by 500. */
    private static final Map<String, Integer> PAYMENTS = Map.of("Ada", 1_500, "Bob", 200, "Cy", 100);

    private static final int RECORDS = 1_800;

    private static String classPath = "";

    private final Path folder;
    private final int brokerPort = FreePorts.first();
    private final int httpPort = brokerPort + 2;
    private final int clusterPort = brokerPort + 3;
    private final String database = PostgresqlServer.shared().createDatabase();
    private final JdbcTemplate jdbc =
            new JdbcTemplate(new DriverManagerDataSource(database, PostgresqlServer.USER, PostgresqlServer.PASSWORD));
    private final RestClient http = RestClient.create("http://127.0.0.1:" + httpPort);
    private final List<Program> programs = new ArrayList<>();

    BrokerRecipeIT(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) {
        this.folder = folder;
    }

    @BeforeAll
    static void compileTheRecipe(@TempDir Path project) throws IOException, InterruptedException {
        classPath = Builds.application(
                project,
                "Payments",
                Files.readString(RESOURCES.resolve("Payments.java.txt"))
                        .replace("// RECIPE", Builds.recipe("Consume from a broker")),
                "org.springframework.boot:spring-boot-starter-jdbc",
                "org.springframework.boot:spring-boot-starter-kafka",
                "org.apache.kafka:kafka_2.13",
                "org.postgresql:postgresql");
    }

    /** Not the embedded broker of Spring Kafka, because that one listens on all addresses of the machine. */
    @BeforeEach
    void startBroker() throws IOException, InterruptedException {
        String settings = Files.writeString(
                        folder.resolve("broker.properties"),
                        Files.readString(RESOURCES.resolve("broker.properties"))
                                .replace("BROKER_PORT", String.valueOf(brokerPort))
                                .replace("CONTROLLER_PORT", String.valueOf(brokerPort + 1)))
                .toString();
        String logging = "-Dlogback.configurationFile="
                + RESOURCES.resolve("logback.xml").toAbsolutePath();
        start(List.of(logging, "kafka.tools.StorageTool", "format", "--cluster-id", CLUSTER_ID, "--config", settings))
                .awaitExit(0);
        start(List.of(logging, "kafka.Kafka", settings)).awaitOutput("Kafka Server started");
    }

    @AfterEach
    void killAll() {
        programs.forEach(Program::close);
    }

    @Test
    void recordsWaitForAPausedWorkerWithAFullMailbox() throws IOException {
        startApplication();
        post("/accounts/Ada/pause");

        publishAll();
        await().atMost(PATIENCE).untilAsserted(() -> {
            assertThat(consumed()).isEqualTo(RECORDS);
            assertThat(outboxRows()).isEqualTo(500);
            assertThat(depositsOf("Bob")).isEqualTo(paymentsOf("Bob"));
        });
        assertThat(depositsOf("Ada")).isEmpty();
        post("/accounts/Ada/resume");

        awaitEachDepositOnceAndInOrder();
    }

    @Test
    void batchThatKafkaRepeatsAfterAKillCountsOnce() throws IOException {
        Program killed = startApplication("--hang-at=700");
        publishAll();
        killed.awaitOutput("Hanging between the two commits");
        int acknowledged = consumed();
        await("deposits that Kafka will repeat").atMost(PATIENCE).until(() -> deposits() > acknowledged);

        killed.close();
        startApplication();

        await().atMost(PATIENCE).untilAsserted(() -> assertThat(consumed()).isEqualTo(RECORDS - acknowledged));
        awaitEachDepositOnceAndInOrder();
    }

    @Test
    void batchOutlastsMoreFailuresThanSpringAllowsByDefault() throws IOException {
        Program application = startApplication();
        // A sequence counts the failures, because a rollback does not reset it
        jdbc.execute("CREATE SEQUENCE inserts");
        jdbc.execute("ALTER TABLE dispatch_outbox ADD CONSTRAINT outage CHECK (nextval('inserts') > 12)");

        publishAll();

        awaitEachDepositOnceAndInOrder();
        assertThat(application.output()).contains("violates check constraint \"outage\"");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "partition.assignment.strategy=org.apache.kafka.clients.consumer.RangeAssignor",
                "partition.assignment.strategy=org.apache.kafka.clients.consumer.CooperativeStickyAssignor",
                "group.protocol=consumer"
            })
    void failingBatchOutlastsARebalance(String protocol) throws IOException, InterruptedException {
        // Published beforehand, so that the first batch has records of all partitions
        Program producer = startApplication("--spring.kafka.listener.auto-startup=false");
        List<String> customers =
                IntStream.range(0, 44).mapToObj(number -> "Customer" + number).toList();
        customers.forEach(customer -> publish(customer, List.of(1, 2)));
        producer.stop();
        jdbc.execute("ALTER TABLE dispatch_outbox ADD CONSTRAINT outage CHECK (false)");
        String setting = "--spring.kafka.consumer.properties." + protocol;
        Program first = startApplication(setting);
        awaitTwoReports(first, "outage");

        Program second = startApplicationAt(httpPort + 10, setting);
        await().atMost(PATIENCE).until(() -> get("/partitions", Integer.class) == 4);
        awaitTwoReports(second, "outage");
        jdbc.execute("ALTER TABLE dispatch_outbox DROP CONSTRAINT outage");

        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(customers)
                        .allSatisfy(customer -> assertThat(depositsOf(customer)).containsExactly(1L, 2L)));
    }

    @Test
    void otherListenersKeepTheirHandler() throws IOException {
        Program application = startApplication("--mails=true");

        post("/mails/malformed");
        post("/mails/2");

        application.awaitOutput("Mail number 2");
    }

    @Test
    void keyThatIsNotNormalReachesItsAccount() throws IOException {
        startApplication();

        publish("Nord  AG", List.of(5));

        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(depositsOf("Nord AG")).containsExactly(5L));
    }

    @Test
    void recordsFromBeforeTheFirstStartArrive() throws IOException, InterruptedException {
        Program producer = startApplication("--spring.kafka.listener.auto-startup=false");
        publishAll();
        producer.stop();

        startApplication();

        awaitEachDepositOnceAndInOrder();
    }

    @Test
    void recordsOfAnAbortedTransactionAreNoPayments() throws IOException {
        startApplication();

        post("/accounts/Bob/aborted-payment");
        publishAll();

        awaitEachDepositOnceAndInOrder();
    }

    @Test
    void deserializerForOtherTopicsDoesNotApply() throws IOException {
        startApplication(
                "--spring.kafka.consumer.key-deserializer=org.apache.kafka.common.serialization.ByteArrayDeserializer",
                "--spring.kafka.consumer.value-deserializer=org.apache.kafka.common.serialization.LongDeserializer");

        publishAll();

        awaitEachDepositOnceAndInOrder();
    }

    @Test
    void recordsWaitUntilAWrongDeserializerIsReplaced() throws IOException, InterruptedException {
        Program wrong = startApplication("--deserializer=bytes");
        publishAll();
        awaitTwoReports(wrong, "ClassCastException");
        wrong.stop();

        startApplication();

        awaitEachDepositOnceAndInOrder();
    }

    @Test
    void malformedRecordIsLoggedAndLosesNoneOfItsBatch() throws IOException, InterruptedException {
        Program strict = startApplication();
        publish("Dee", List.of("1", "2", "3 cents", "4"));
        awaitTwoReports(strict, "NumberFormatException");
        assertThat(strict.output()).containsPattern("Cannot consume payments/\\d/2\\R");
        strict.stop();

        startApplication("--deserializer=lenient");

        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(depositsOf("Dee")).containsExactly(1L, 2L, 3L, 4L));
    }

    /** The second report shows that Spring has not given up after the first one. */
    private static void awaitTwoReports(Program application, String cause) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(application.output())
                        .containsSubsequence("Retrying the batch", cause, "Retrying the batch", cause));
    }

    private void publishAll() {
        PAYMENTS.keySet().forEach(customer -> publish(customer, paymentsOf(customer)));
    }

    private void publish(String customer, List<?> amounts) {
        http.post()
                .uri("/accounts/{customer}/payments", customer)
                .body(amounts.stream().map(Object::toString).toList())
                .retrieve()
                .toBodilessEntity();
    }

    private void awaitEachDepositOnceAndInOrder() {
        await("the logs are in " + folder)
                .atMost(PATIENCE)
                .during(Duration.ofSeconds(1)) // a repeat could still be in a mailbox
                .ignoreExceptionsInstanceOf(HttpServerErrorException.class) // until the killed instance is evicted
                .untilAsserted(this::assertEachDepositOnceAndInOrder);
    }

    private void assertEachDepositOnceAndInOrder() {
        assertThat(outboxRows()).isZero();
        for (String customer : PAYMENTS.keySet()) {
            assertThat(depositsOf(customer)).as(customer).isEqualTo(paymentsOf(customer));
        }
    }

    private int deposits() {
        return PAYMENTS.keySet().stream()
                .map(this::depositsOf)
                .mapToInt(List::size)
                .sum();
    }

    private static List<Long> paymentsOf(String customer) {
        return LongStream.rangeClosed(1, Objects.requireNonNull(PAYMENTS.get(customer)))
                .boxed()
                .toList();
    }

    private List<Long> depositsOf(String customer) {
        return List.of(get("/accounts/" + customer, Long[].class));
    }

    private int consumed() {
        return get("/consumed", Integer.class);
    }

    private int outboxRows() {
        return Objects.requireNonNull(jdbc.queryForObject("SELECT count(*) FROM dispatch_outbox", Integer.class));
    }

    private <T> T get(String path, Class<T> type) {
        return Objects.requireNonNull(http.get().uri(path).retrieve().body(type));
    }

    private void post(String path) {
        http.post().uri(path).retrieve().toBodilessEntity();
    }

    private Program startApplication(String... more) throws IOException {
        return startApplicationAt(httpPort, more);
    }

    private Program startApplicationAt(int port, String... more) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(
                "com.example.payments.Payments",
                "--server.address=127.0.0.1",
                "--server.port=" + port,
                "--spring.datasource.url=" + database,
                "--spring.datasource.username=" + PostgresqlServer.USER,
                "--spring.datasource.password=" + PostgresqlServer.PASSWORD,
                "--spring.kafka.bootstrap-servers=127.0.0.1:" + brokerPort,
                // While Kafka creates the topic, a second batch could overtake the first, which then fails forever
                "--spring.kafka.producer.properties.max.in.flight.requests.per.connection=1",
                "--dispatch.bind-address=127.0.0.1",
                "--dispatch.cluster.port=" + clusterPort));
        arguments.addAll(List.of(more));
        Program application = start(arguments);
        application.awaitOutput("Started Payments");
        return application;
    }

    private Program start(List<String> more) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("-cp", classPath));
        arguments.addAll(more);
        Program program = Program.java(folder, arguments);
        programs.add(program);
        return program;
    }
}
