package dev.dispatch.testing;

import static org.junit.platform.commons.support.AnnotationSupport.findAnnotation;

import java.util.List;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/**
 * Keeps the tests of each selected {@link Suite}. The other tests do not count as skipped. JUnit finds this filter as a
 * service.
 */
public final class SuiteFilter implements PostDiscoveryFilter {

    @Override
    public FilterResult apply(TestDescriptor test) {
        if (!(test.getSource().orElse(null) instanceof MethodSource method)) {
            // A rule of ArchUnit. JUnit ignores the answer for classes, and removes those that become empty
            return FilterResult.includedIf(Suite.selected().contains(Suite.QUICK));
        }
        List<String> tags = test.getTags().stream().map(TestTag::getName).toList();
        Suite suite = Suite.of(method.getJavaClass(), tags);
        return FilterResult.includedIf(findAnnotation(method.getJavaMethod(), DatabaseSource.class)
                .or(() -> findAnnotation(method.getJavaClass(), DatabaseSource.class))
                .map(source -> !DatabaseRows.selected(source, suite).isEmpty())
                .orElse(Suite.selected().contains(suite)));
    }
}
