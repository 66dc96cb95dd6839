package dev.dispatch.center.web;

import dev.dispatch.center.superhero.registry.HeroRegistry;
import dev.dispatch.center.superhero.registry.Terminations;
import dev.dispatch.hook.ClusterMember;
import dev.dispatch.worker.WorkerQuery;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.test.context.TestConstructor;
import org.springframework.test.context.TestConstructor.AutowireMode;
import org.springframework.test.context.junit.jupiter.SpringExtension;

/**
 * Runs tests against one whole center, alone in its cluster and with immortal heroes. All such tests share it; each
 * begins without heroes. Constructors get the beans of the center, and a new {@link Visitor}.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(CenterTest.NoHeroes.class)
@Import(Visitor.class)
@TestConstructor(autowireMode = AutowireMode.ALL)
@SpringBootTest(
        webEnvironment = WebEnvironment.RANDOM_PORT,
        properties = {"dispatch.city=Gotham", "dispatch.cluster.name=${random.uuid}", "dispatch.hero.max-wound=0"})
public @interface CenterTest {

    /** Ends all heroes and plans before each test, so that tests which share a center do not see those of others. */
    class NoHeroes implements BeforeEachCallback {
        @Override
        public void beforeEach(ExtensionContext test) {
            ApplicationContext center = SpringExtension.getApplicationContext(test);
            // a center that waits for more centers has no heroes, and refuses all commands
            if (center.getBean(ClusterMember.class).shortage() == null) {
                Terminations terminations = center.getBean(Terminations.class);
                terminations.planned().forEach(plan -> terminations.undo(plan.id()));
                center.getBean(HeroRegistry.class).terminateAll(WorkerQuery.all());
            }
        }
    }
}
