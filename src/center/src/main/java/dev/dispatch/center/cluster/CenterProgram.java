package dev.dispatch.center.cluster;

import com.hazelcast.config.Config;
import com.hazelcast.spring.context.SpringManagedContext;
import dev.dispatch.center.settings.CenterProperties;
import dev.dispatch.center.settings.StartChecks;
import dev.dispatch.hook.Program;
import dev.dispatch.settings.DispatchProperties;
import java.util.List;
import org.springframework.context.ApplicationContext;
import org.springframework.stereotype.Component;

/** Makes an instance of the library a dispatch center: it is named after a city, and shares data beside the heroes. */
@Component
record CenterProgram(
        DispatchProperties properties, CenterProperties settings, List<SharedData> data, ApplicationContext context)
        implements Program {

    CenterProgram {
        StartChecks.run(properties, settings); // before the library opens the store
    }

    @Override
    public List<String> instanceNames() {
        return City.ALL;
    }

    @Override
    public void customize(Config config) {
        // Tasks with @SpringAware get the beans of the center where they run
        config.setManagedContext(new SpringManagedContext(context));
        config.getSerializationConfig().getCompactSerializationConfig().addSerializer(new ShutdownTask.Serializer());
        config.addMapConfig(Logins.mapConfig());
        Program.register(config, "dispatch.takeover", Takeover.class);
        Program.register(config, "dispatch.center-status", Center.class);
        data.forEach(part -> part.addTo(config));
    }
}
