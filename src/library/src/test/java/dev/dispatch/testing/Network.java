package dev.dispatch.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Hosts on one bridge. The bridge and each host have a network namespace of their own, so nothing of the machine
 * changes, and no packet leaves it. Needs root, {@code ip} and {@code iptables}. Not thread-safe.
 *
 * <p>The benchmark compiles this class too, so it may use only the JDK.
 */
public final class Network implements AutoCloseable {
    public static final int MEMBER_PORT = 5701;

    private final List<Process> processes = new ArrayList<>();
    private final Set<Host> filtering = new HashSet<>();
    private final Process bridge = namespace();
    private final int subnet;
    private int hosts;

    public Network() throws IOException {
        this(0);
    }

    /** Creates a network whose addresses begin with {@code 10.subnet}. */
    public Network(int subnet) throws IOException {
        this.subnet = subnet;
        run(bridge, "ip link add name bridge0 up type bridge");
    }

    /** A machine with one address. It exists as long as its namespace. */
    public record Host(int subnet, int number, Process namespace) {
        public String address() {
            return "10.%d.%d.%d".formatted(subnet, number / 256, number % 256);
        }

        /** The words that run a command on this host. */
        public List<String> launcher() {
            return enter(namespace);
        }

        /** Runs a shell script on this host, and returns its output. Any thread may call it. */
        public String run(String script) throws IOException {
            return Network.run(namespace, script);
        }

        private String port() {
            return "port" + namespace.pid();
        }
    }

    /**
     * Lets this process reach all hosts, whatever is cut between them. This adds an interface and a route until
     * {@link #close}, so the process should run in a network namespace of its own.
     */
    public void connectThisProcess() throws IOException {
        run(bridge, """
                ip link add name client up master bridge0 type veth peer name dispatch%1$d netns %2$d
                nsenter --target %2$d --net ip address add 10.%1$d.255.254/16 dev dispatch%1$d
                nsenter --target %2$d --net ip link set dispatch%1$d up
                """.formatted(subnet, ProcessHandle.current().pid()));
    }

    /** The address that {@link #connectThisProcess} gives to this process. */
    public String addressOfThisProcess() {
        return "10.%d.255.254".formatted(subnet);
    }

    /**
     * Lengthens the round trip between any two of some hosts, and between each of them and this process. Call it at
     * most once.
     *
     * <p>{@code wirefilter} delays by whole milliseconds, so one direction takes the whole delay: packets to a later
     * host of the list, or to this process, go through a slow router.
     */
    public void delay(List<Host> some, int roundTripMillis) throws IOException {
        if (run(bridge, "command -v vde_switch >/dev/null && command -v wirefilter || true")
                .isBlank()) {
            throw new IOException(
                    "A delay needs vde_switch and wirefilter; on Debian: apt-get install vde-switch vde-wirefilter");
        }
        String router = "10.%d.255.253".formatted(subnet);
        // Packets enter the router by the wire from near to far, and leave it by the bridge
        run(bridge, """
                ip tuntap add near mode tap; ip link set near up master bridge0
                ip tuntap add far mode tap; ip link set far up; ip address add %s/32 dev far
                ip address add 10.%d.255.252/16 dev bridge0
                cd /proc/sys/net/ipv4
                echo 1 >ip_forward; echo 1 >conf/all/arp_ignore; echo 2 >conf/all/rp_filter
                """.formatted(router, subnet));
        Path hub = Path.of(System.getProperty("java.io.tmpdir"), "hub" + bridge.pid());
        start("vde_switch --hub --tap near --sock " + hub);
        run(bridge, "timeout 30 sh -c 'until [ -S %s/ctl ]; do sleep 0.05; done'".formatted(hub));
        start("wirefilter -v %s:tap://far -d LR%d".formatted(hub, roundTripMillis));
        List<String> later = new ArrayList<>(some.stream().map(Host::address).toList());
        later.add(addressOfThisProcess());
        for (Host host : some) {
            later.remove(host.address());
            for (String address : later) {
                host.run("ip route add %s via %s".formatted(address, router));
            }
        }
    }

    /** Starts a program beside the bridge. It ends with its input, so at the latest with this JVM. */
    private void start(String command) throws IOException {
        List<String> words = new ArrayList<>(enter(bridge));
        words.addAll(List.of(command.split(" ")));
        processes.add(new ProcessBuilder(words).redirectErrorStream(true).start());
    }

    /** Adds a host with an address that no host has had. */
    public Host add() throws IOException {
        Host host = unplugged(++hosts);
        plug(host);
        return host;
    }

    /** Adds an unplugged host that can take the place of another one. */
    public Host twinOf(Host host) throws IOException {
        return unplugged(host.number());
    }

    private Host unplugged(int number) throws IOException {
        Host host = new Host(subnet, number, namespace());
        run(
                bridge,
                "ip link add name %s up type veth peer name eth0 netns %d"
                        .formatted(host.port(), host.namespace().pid()));
        // The hardware address follows from the number, so that caches of ARP also hold for a twin
        run(
                host.namespace(),
                "ip link set lo up; ip link set eth0 address 02:00:00:00:%02x:%02x up; ip address add %s/16 dev eth0"
                        .formatted(number / 256, number % 256, host.address()));
        return host;
    }

    public void plug(Host host) throws IOException {
        run(bridge, "ip link set %s master bridge0".formatted(host.port()));
    }

    /** Silently drops all packets from and to a host. */
    public void unplug(Host host) throws IOException {
        run(bridge, "ip link set %s nomaster".formatted(host.port()));
    }

    /** Silently drops all packets between two groups of hosts. */
    public void cut(List<Host> some, List<Host> others) throws IOException {
        for (Host host : some) {
            dropFrom(others, host);
        }
        for (Host other : others) {
            dropFrom(some, other);
        }
    }

    /** Silently drops the packets that some hosts send to another one, but not those in the other direction. */
    public void dropFrom(List<Host> senders, Host host) throws IOException {
        drop(host, "--source " + senders.stream().map(Host::address).collect(Collectors.joining(",")));
    }

    /** Silently drops what other hosts send to the port of the member. Its own connections work. */
    public void firewall(Host host) throws IOException {
        drop(host, "--in-interface eth0 --protocol tcp --dport " + MEMBER_PORT);
    }

    private void drop(Host host, String packets) throws IOException {
        filtering.add(host);
        run(host.namespace(), "iptables --wait --append INPUT %s --jump DROP".formatted(packets));
    }

    /** Removes one {@link #cut} between two hosts. */
    public void heal(Host one, Host other) throws IOException {
        one.run("iptables --wait --delete INPUT --jump DROP --source " + other.address());
        other.run("iptables --wait --delete INPUT --jump DROP --source " + one.address());
    }

    /** Removes all cuts and firewalls. */
    public void heal() throws IOException {
        for (Host host : filtering) {
            run(host.namespace(), "iptables --wait --flush INPUT");
        }
        filtering.clear();
    }

    /** Returns the next packets between members, with a character for each byte. Needs {@code tcpdump}. */
    public String capture(int packets, Path file) throws IOException {
        run(bridge, "timeout 60 tcpdump -i bridge0 -c %d -w - tcp port %d >'%s'".formatted(packets, MEMBER_PORT, file));
        return Files.readString(file, StandardCharsets.ISO_8859_1);
    }

    @Override
    public void close() {
        processes.forEach(Process::destroy);
    }

    /** A process that holds a new namespace, at most until this JVM ends. */
    private Process namespace() throws IOException {
        Process process = new ProcessBuilder("unshare", "--net", "sh", "-c", "echo; exec cat")
                .redirectErrorStream(true)
                .start();
        processes.add(process);
        // Before that line, the process may still be in the network of the machine
        String line = process.inputReader(UTF_8).readLine();
        if (!"".equals(line)) {
            throw new IOException("Network namespaces need root: " + line);
        }
        return process;
    }

    private static List<String> enter(Process namespace) {
        return List.of("nsenter", "--target", "" + namespace.pid(), "--net");
    }

    private static String run(Process namespace, String script) throws IOException {
        List<String> command = new ArrayList<>(enter(namespace));
        command.addAll(List.of("sh", "-ec", script));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(script + " failed: " + output.strip());
        }
        return output;
    }
}
