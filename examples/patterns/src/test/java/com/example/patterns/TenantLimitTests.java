package com.example.patterns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;

import com.example.patterns.TenantLimit.Export;
import com.example.patterns.TenantLimit.Outcome;
import com.example.patterns.TenantLimit.Phase;
import com.example.patterns.TenantLimit.Tenant;
import dev.dispatch.worker.AutoConfigureTestWorkers;
import dev.dispatch.worker.TestWorkers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

@SpringBootTest(classes = TenantLimit.class)
@AutoConfigureTestWorkers(start = "2027-01-01T00:00:00Z")
class TenantLimitTests {
    @MockitoBean
    TenantLimit.Exporter exporter;

    @Autowired
    TestWorkers<Tenant> tenants;

    @Autowired
    TestWorkers<Export> exports;

    private final List<String> exported = new ArrayList<>();

    /** A broken export keeps its place during its retries, for 3 s. */
    @BeforeEach
    void exportAllButBrokenReports() throws Exception {
        doAnswer(call -> exported.add(call.getArgument(1))).when(exporter).export(any(), any(), any());
        doThrow(new IOException("Broken")).when(exporter).export(any(), eq("broken"), any());
    }

    @Test
    void tenantWithTenThousandExportsDelaysNoOther() {
        request("Acme", "broken", "broken", "broken");
        IntStream.range(0, 10_000).forEach(i -> request("Acme", "orders-" + i));
        request("Bakery", "bread");
        assertThat(exported).containsExactly("bread");

        tenants.pass(Duration.ofSeconds(8));

        assertThat(exported).hasSize(10_001).doesNotHaveDuplicates();
        assertThat(acme().holders()).isEmpty();
        assertThat(exports.stream()).isEmpty();
    }

    @Test
    void terminatedHolderFreesItsPlaceAfterItsTimeout() {
        request("Acme", "broken", "broken", "broken", "orders");
        acme().holders().forEach(exports::terminate);

        tenants.pass(Duration.ofSeconds(59));
        assertThat(exported).isEmpty();

        tenants.pass(Duration.ofSeconds(11));
        assertThat(exported).containsExactly("orders");
        assertThat(exports.findEnded(acme().prefix() + 0).orElseThrow().terminated())
                .isTrue();
    }

    @Test
    void exportsThatAnOperatorPausesDuringAnOutageRunAfterwards() throws Exception {
        request("Acme", "broken", "broken", "broken", "orders");
        exports.stream().forEach(export -> exports.pause(export.name()));
        tenants.pass(Duration.ofHours(1));

        doAnswer(call -> exported.add("repaired")).when(exporter).export(any(), eq("broken"), any());
        exports.stream().forEach(export -> exports.resume(export.name()));
        tenants.pass(Duration.ZERO);

        assertThat(exported).containsExactly("repaired", "repaired", "repaired", "orders");
    }

    @Test
    void holderThatKeepsCrashingFreesItsPlace() throws Exception {
        doThrow(new OutOfMemoryError()).when(exporter).export(any(), eq("huge"), any());
        request("Acme", "huge", "huge", "huge", "orders");

        tenants.pass(Duration.ofMinutes(2));

        assertThat(exported).containsExactly("orders");
    }

    @Test
    void callerLearnsTheOutcomeByItsOwnId(@Autowired TenantLimit limit) {
        tenants.call("Acme", new TenantLimit.Request("1", "orders"));
        tenants.call("Acme", new TenantLimit.Request("2", "broken"));
        assertThat(limit.outcomeOf("Acme", "2")).contains(new Outcome(Phase.ADMITTED, false, "IOException: Broken"));

        tenants.pass(Duration.ofSeconds(3));

        assertThat(acme().holders()).isEmpty();
        assertThat(limit.outcomeOf("Acme", "1")).contains(new Outcome(Phase.DONE, false, null));
        assertThat(limit.outcomeOf("Acme", "2"))
                .contains(new Outcome(Phase.FAILED, false, "Gave up after 3 attempts: IOException: Broken"));
        assertThat(limit.outcomeOf("Bakery", "1")).isEmpty();
    }

    @Test
    void placesStayBusyWhileRequestsFillTheMailbox() throws Exception {
        List<Long> handledRequests = new ArrayList<>();
        doAnswer(call -> handledRequests.add(acme().requested())).when(exporter).export(any(), any(), any());

        request("Acme", Collections.nCopies(500, "orders").toArray(String[]::new));

        assertThat(handledRequests).hasSize(500);
        assertThat(handledRequests.get(100)).isLessThan(500);
    }

    @Test
    void exportThatIsTerminatedWhileItWaitsIsSkipped() {
        request("Acme", "broken", "broken", "broken", "unwanted", "orders");
        exports.terminate(acme().prefix() + 3);

        tenants.pass(Duration.ofSeconds(8));

        assertThat(exported).containsExactly("orders");
        assertThat(acme().holders()).isEmpty();
    }

    @Test
    void manualRunAndRepeatedAdmissionChangeNothing() throws Exception {
        request("Acme", "broken", "broken", "broken", "orders");
        exports.run(acme().prefix() + 3);
        exports.call(acme().prefix() + 0, new TenantLimit.Admit("Acme"));

        assertThat(exported).isEmpty();
        tenants.pass(Duration.ofSeconds(8));
        verify(exporter, times(9)).export(any(), eq("broken"), any());
    }

    @Test
    void repeatedRequestCountsOnce() {
        tenants.call("Acme", new TenantLimit.Request("request-1", "orders"));
        tenants.call("Acme", new TenantLimit.Request("request-1", "orders"));

        assertThat(exported).containsExactly("orders");
    }

    @Test
    void nameOfATerminatedTenantCanBeUsedAgain() {
        request("Acme", "broken");
        tenants.terminate("Acme");
        request("Acme", "orders");

        assertThat(exported).containsExactly("orders");
    }

    @Test
    void badInputIsRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> request("Acme", " "));
        assertThatIllegalArgumentException().isThrownBy(() -> request("A".repeat(41), "orders"));
    }

    private void request(String tenant, String... reports) {
        for (String report : reports) {
            tenants.send(tenant, new TenantLimit.Request(UUID.randomUUID().toString(), report));
        }
        tenants.pass(Duration.ZERO);
    }

    private Tenant acme() {
        return tenants.find("Acme").orElseThrow().state();
    }
}
