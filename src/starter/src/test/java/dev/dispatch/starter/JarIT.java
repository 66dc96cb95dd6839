package dev.dispatch.starter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.turn.settings.LibrarySetting;
import dev.dispatch.engine.turn.settings.WorkerSettings;
import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.settings.SettingNames;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.core.io.ClassPathResource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** What the starter's jar contains. */
class JarIT {
    @AutoClose
    private final ZipFile jar = new ZipFile(Host.JAR.toFile());

    JarIT() throws IOException {}

    @Test
    void noFileCanHideOneOfTheApplication() {
        assertThat(jar.stream().filter(entry -> !entry.isDirectory()).map(ZipEntry::getName))
                .filteredOn(name -> !name.matches("(META-INF/services/)?(dev.)?dispatch[./].*"))
                .allMatch(
                        name -> name.matches(
                                "(?i).*(licen[cs]e|notice|third-party|attribution).*|META-INF/(MANIFEST.MF|maven/.*|.*spring.*)"));
    }

    @Test
    void jarHasNoCopyOfJackson() {
        assertThat(jar.stream().map(ZipEntry::getName)).noneMatch(name -> name.matches(".*[./]jackson[./].*"));
    }

    @Test
    void hazelcastNeedsOnlyTheJacksonOfTheApplication() throws IOException {
        Pattern jacksonClass = Pattern.compile("(dev/dispatch/shaded/[a-z/]+|tools|com/fasterxml)/jackson/[\\w/$]+");
        Set<String> used = new TreeSet<>();
        for (ZipEntry entry : Collections.list(jar.entries())) {
            if (entry.getName().startsWith("dev/dispatch/shaded/")) {
                jacksonClass.matcher(read(entry.getName())).results().forEach(match -> used.add(match.group()));
            }
        }

        assertThat(used)
                .isNotEmpty()
                .allMatch(name -> name.startsWith("tools/jackson/core/"))
                .allMatch(name -> JsonMapper.class.getResource("/" + name + ".class") != null);
    }

    @Test
    void removedSerializersServeOnlyJet() throws IOException {
        assertThat(new ClassPathResource("META-INF/services/com.hazelcast.SerializerHook")
                        .getContentAsString(UTF_8)
                        .lines())
                .filteredOn(line -> !line.isBlank() && !line.startsWith("#"))
                .allMatch(hook -> hook.startsWith("com.hazelcast.jet."));
    }

    @Test
    void noticesSayThatHazelcastIsModified() throws IOException {
        assertThat(read("META-INF/NOTICE")).contains("a modified copy of Hazelcast", "the Agrona project");
        assertThat(read("META-INF/LICENSE")).contains("Apache License");
        assertThat(read("META-INF/maven/com.hazelcast/hazelcast/pom.properties"))
                .contains("version=");
    }

    @Test
    void metadataListsExactlyTheSettingsOfTheLibrary() throws IOException {
        JsonNode metadata = JsonMapper.shared().readTree(read("META-INF/spring-configuration-metadata.json"));
        JsonNode properties = metadata.get("properties");

        List<String> names = new ArrayList<>(List.of("dispatch.workers"));
        SettingNames.of(DispatchProperties.class).forEach(name -> names.add("dispatch." + name));
        LibrarySetting.ALL.forEach(setting -> names.add(setting.name()));
        assertThat(properties.findValuesAsString("name")).containsExactlyInAnyOrderElementsOf(names);
        assertThat(properties)
                .extracting(each -> each.path("name").asString() + "="
                        + each.path("defaultValue").asString(""))
                .containsAll(LibrarySetting.ALL.stream()
                        .map(setting -> setting.name() + "=" + setting.byDefault())
                        .toList());
        // An IDE completes the settings of a kind from this type
        assertThat(properties.findValuesAsString("type"))
                .contains("java.util.Map<java.lang.String,%s>".formatted(WorkerSettings.class.getName()));
        assertThat(metadata.get("hints").findValuesAsString("value")).containsExactly("none", "application", "sqlite");
    }

    private String read(String name) throws IOException {
        return new String(jar.getInputStream(jar.getEntry(name)).readAllBytes(), UTF_8);
    }
}
