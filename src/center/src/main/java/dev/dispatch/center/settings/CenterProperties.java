package dev.dispatch.center.settings;

import dev.dispatch.settings.InvalidSettingsException;
import dev.dispatch.settings.SettingsValidator;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The settings that a center has besides its {@link DispatchProperties}. Each can be set in the environment:
 * {@code dispatch.hero.max-wound} is {@code DISPATCH_HERO_MAX_WOUND}.
 *
 * <p>Some settings have corner cases:
 *
 * <ul>
 *   <li>If the bind address is IPv6, open the page by a host name, or it cannot fail over.
 *   <li>The shutdown delay lets load balancers remove the center. SIGTERM has no such delay.
 *   <li>With a failure detection above 10 s, requests for the heroes of a lost center can get 503.
 *   <li>A hero's second turn can come up to 0.5 s before the end of its interval.
 *   <li>An {@code application.yaml}, or a setting below {@code spring}, {@code server}, {@code management} or
 *       {@code springdoc}, turns Spring AOT off and slows the start.
 *   <li>A start is quick only if {@code bin/build} had the same {@code JAVA_HOME} and {@code DISPATCH_JAVA_OPTS} as the
 *       center. If starts stay slow, delete {@code target/center}, and build again.
 * </ul>
 *
 * @param port the HTTP port ({@code PORT}); 0 for any free port; by default the port of the city, or the next free one
 * @param publicUrl the URL by which browsers reach the center, if it is not that of its bind address
 * @param publishedPorts the host ports that are mapped to the HTTP ports of the centers, for example by Docker
 * @param allowedHosts host names besides localhost that requests may address
 * @param trustedProxies addresses and ranges of proxies whose {@code X-Forwarded-*} headers count
 * @param shutdownDelay how long a center still serves after a request to shut down, while it reports that it is not
 *     ready
 */
@ConfigurationProperties("dispatch")
public record CenterProperties(
        @Nullable Integer port,
        @Nullable String publicUrl,
        @Nullable PortRange publishedPorts,
        @DefaultValue List<String> allowedHosts,
        @DefaultValue List<String> trustedProxies,
        @DefaultValue("0s") Duration shutdownDelay,

        @DefaultValue Hero hero,
        @DefaultValue Store store,
        @DefaultValue Oidc oidc,
        @DefaultValue Reading reading,
        @DefaultValue Monitoring monitoring) {

    /** The user who logs in with the password. */
    public static final String USER = "dispatcher";

    /**
     * Empty values count as unset.
     *
     * @throws InvalidSettingsException if a setting is beyond its limits
     */
    public CenterProperties {
        publicUrl = publicUrl == null || publicUrl.isEmpty() ? null : origin(publicUrl);
        SettingsValidator limits = new SettingsValidator();
        limits.range("port", port == null ? 0 : port, 0, SettingsValidator.MAX_PORT);
        // The reservation of a shutdown expires after a minute
        limits.range("shutdown-delay", shutdownDelay, 0, ChronoUnit.SECONDS, 45, ChronoUnit.SECONDS);
        limits.range("hero.turn-interval", hero.turnInterval(), 50, ChronoUnit.MILLIS, 24, ChronoUnit.HOURS);
        limits.range("hero.rest-probability", hero.restProbability(), 0, 1);
        limits.range("hero.win-probability", hero.winProbability(), 0, 1);
        limits.range("hero.max-wound", hero.maxWound(), 0, 1_000);
        limits.range("hero.max-recovery", hero.maxRecovery(), 0, 1_000);
        limits.range("store.retention", store.retention(), 1, ChronoUnit.HOURS, 3_650, ChronoUnit.DAYS);
        limits.notBlank("oidc.roles-claim", oidc.rolesClaim());
        limits.matches(
                "monitoring.token",
                monitoring.token(),
                "[!-~]{12,128}",
                "must have 12 to 128 printable ASCII characters, and no spaces");
        limits.enforce();
    }

    /** The URL as browsers send it in the header Origin. */
    private static String origin(String url) {
        String origin = url.toLowerCase(Locale.ROOT).replaceFirst("/$", "");
        try {
            URI parsed = new URI(origin);
            if (origin.matches("https?://[^/?#@]*[^/?#@:]") && parsed.getHost() != null && parsed.getPort() <= 65_535) {
                return origin.replaceFirst("^(http://.*):80$|^(https://.*):443$", "$1$2");
            }
        } catch (URISyntaxException e) {
            // refused like the others
        }
        throw new InvalidSettingsException(
                "dispatch.public-url", url, "must be a URL such as https://dispatch.example, without a path");
    }

    /**
     * What the store does with heroes, which must be the same for all centers of a cluster.
     *
     * @param retention how long heroes that ended are kept
     */
    public record Store(@DefaultValue("30d") Duration retention) {}

    /**
     * The rules of the turns at this center. A rolling restart changes them for the whole cluster.
     *
     * @param turnInterval time between two turns of a superhero
     * @param restProbability the probability of a rest instead of a fight
     * @param winProbability the probability of winning a fight
     * @param maxWound the most health that a lost fight costs; 0 makes superheroes immortal
     * @param maxRecovery the most health that a rest restores
     */
    public record Hero(
            @DefaultValue("4s") Duration turnInterval,
            @DefaultValue("0.25") double restProbability,
            @DefaultValue("0.5") double winProbability,
            @DefaultValue("40") int maxWound,
            @DefaultValue("40") int maxRecovery) {}

    /**
     * Users of identity providers, which Spring's own properties configure.
     *
     * @param rolesClaim the claim with the role of a user, {@code dispatcher} or {@code viewer}; dots lead into nested
     *     objects
     */
    public record Oidc(@DefaultValue("roles") String rolesClaim) {}

    /**
     * Who may read heroes, centers and events if a password is set, besides users with a role.
     *
     * @param open whether everybody may
     */
    public record Reading(@DefaultValue("false") boolean open) {}

    /**
     * Who may read metrics, centers, details of the health and the SBOM if a password is set, besides users with a
     * role.
     *
     * @param open whether everybody may
     * @param token programs that send it as a bearer token may
     */
    public record Monitoring(
            @DefaultValue("false") boolean open, @Nullable String token) {

        /** Empty values count as unset. */
        public Monitoring {
            token = token == null || token.isEmpty() ? null : token;
        }

        /** Prints no values: the token is secret. */
        @Override
        public String toString() {
            return "the settings of monitoring";
        }
    }
}
