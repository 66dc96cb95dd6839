package dev.dispatch.functional.store;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.InstanceBuilder;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.worker.Kind;
import dev.dispatch.worker.Recurring;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NestedExceptionUtils;

/** A start is refused if its kinds would lose their workers, or would share them with another application. */
@Timeout(60)
class KindsInStoreTests {
    @EnableAutoConfiguration
    static class Application {}

    record Account(long cents) {}

    static class Accounts implements Worker<Account> {
        @Override
        public Account turn(Account account, Turn turn) {
            return account;
        }

        @Override
        public Schedule schedule(Account account) {
            return Schedule.never();
        }
    }

    @Kind("accounts")
    static class NamedAccounts extends Accounts {}

    static class Cleanup {
        @Recurring(name = "carts", every = "1h")
        public void run() {}
    }

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final String url;

    KindsInStoreTests(@TempDir Path folder) {
        url = TestDatabase.SQLITE.createAsRecommended(folder);
    }

    private InstanceBuilder application(String cluster, String bean, Class<?> type) {
        return dispatch.application(Application.class)
                .apart()
                .storingIn(dispatch.pool(url))
                .properties("dispatch.cluster.name=" + cluster)
                .beans(context -> context.registerBean(bean, type));
    }

    private static void assertRefused(InstanceBuilder application, String... texts) {
        assertThatThrownBy(application::run)
                .satisfies(failure -> assertThat(NestedExceptionUtils.getMostSpecificCause(failure))
                        .isInstanceOf(StartRefusedException.class)
                        .hasMessageContainingAll(texts));
    }

    @Test
    void renamedBeanIsRefusedUntilItHasItsKind() {
        Account ada = new Account(1_001);
        workers(application("shop", "accounts", Accounts.class).run(), "accounts")
                .enlist("Ada", ada);
        String[] remedies = {"renamed the bean, add @Kind(\"accounts\")", "new kind, add @Kind(\"wallets\")"};

        assertRefused(application("shop", "wallets", Accounts.class), remedies); // as in a rolling deploy
        dispatch.closeInstances();
        assertRefused(application("shop", "wallets", Accounts.class), remedies);

        ConfigurableApplicationContext named =
                application("shop", "wallets", NamedAccounts.class).run();
        assertThat(workers(named, "accounts").find("Ada").orElseThrow().state()).isEqualTo(ada);
    }

    @Test
    void secondApplicationWithJobsIsRefusedUntilItHasItsOwnKind() {
        application("shop", "cleanup", Cleanup.class).run();

        assertRefused(
                application("billing", "cleanup", Cleanup.class),
                "the cluster shop",
                "in this store: recurring.",
                "set dispatch.recurring-kind");

        ConfigurableApplicationContext billing =
                application("billing", "cleanup", Cleanup.class).run("--dispatch.recurring-kind=billing");
        assertThat(workers(billing, "billing").find("carts")).isPresent();
    }

    @Test
    void renamedClusterIsRefusedUntilTheFormerHasStopped() {
        ConfigurableApplicationContext former =
                application("shop", "accounts", Accounts.class).run();
        workers(former, "accounts").enlist("Ada", new Account(1));

        assertRefused(application("store", "accounts", Accounts.class), "set dispatch.cluster.name=shop");

        former.close();
        assertThat(workers(application("store", "accounts", Accounts.class).run(), "accounts")
                        .find("Ada"))
                .isPresent();
    }
}
