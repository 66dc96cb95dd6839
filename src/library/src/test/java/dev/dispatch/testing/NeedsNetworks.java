package dev.dispatch.testing;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.OS;

/** Skips a test unless this process can create network namespaces. In most containers, even root cannot. */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@EnabledIf(
        value = "dev.dispatch.testing.NeedsNetworks$Condition#holds",
        disabledReason = "Needs ip, iptables and the right to create networks")
@Slow
public @interface NeedsNetworks {

    /** Tries both programs in a namespace that ends with them. */
    final class Condition {
        private Condition() {}

        static boolean holds() throws IOException, InterruptedException {
            ProcessBuilder probe = new ProcessBuilder(
                            "sh", "-c", "unshare --net sh -c 'ip link add type veth && iptables --wait --list-rules'")
                    .redirectErrorStream(true)
                    .redirectOutput(Redirect.DISCARD);
            return OS.LINUX.isCurrentOs() && probe.start().waitFor() == 0;
        }
    }
}
