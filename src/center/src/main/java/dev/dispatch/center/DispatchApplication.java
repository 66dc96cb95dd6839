package dev.dispatch.center;

import ch.qos.logback.classic.LoggerContext;
import dev.dispatch.center.operations.workarounds.Workarounds;
import dev.dispatch.settings.StartRefusedException;
import java.util.Map;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.context.ApplicationListener;

/** Starts one dispatch center. */
@SpringBootApplication
public class DispatchApplication {
    // In the root of the jar, our settings would be those of each application that depends on it
    private static final String SETTINGS =
            "classpath:dispatch/,optional:file:./;optional:file:./config/;optional:file:./config/*/";

    /** Spring builds the beans, which join the cluster and open the store. Then the turns and the web server start. */
    public static void main(String[] args) {
        Workarounds.prepareJvm(args);
        SpringApplication application = new SpringApplication(DispatchApplication.class);
        application.setDefaultProperties(Map.of("spring.config.location", SETTINGS));
        application.addListeners(new ExitOnBrokenLiveness());
        Workarounds.run(application, args); // application.run, with a log and a shutdown hook of our own
    }

    /** Ends a process that is no longer a member of its cluster. */
    private static class ExitOnBrokenLiveness implements ApplicationListener<AvailabilityChangeEvent<LivenessState>> {
        private static final int STATUS = 2;

        @Override
        public void onApplicationEvent(AvailabilityChangeEvent<LivenessState> event) {
            // After a refusal, the member still runs, and GracefulExit hands its heroes over
            if (event.getState() == LivenessState.BROKEN && !(event.getSource() instanceof StartRefusedException)) {
                // Writes the last lines of the log
                ((LoggerContext) LoggerFactory.getILoggerFactory()).stop();
                // Not exit: nothing is left that could be handed over
                Runtime.getRuntime().halt(STATUS);
            }
        }
    }
}
