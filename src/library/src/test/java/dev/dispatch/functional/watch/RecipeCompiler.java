package dev.dispatch.functional.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;

/** Compiles code from the manual into this package, so that a test runs what users copy. */
final class RecipeCompiler {
    private RecipeCompiler() {}

    /** The source has imports and one class, whose name must be new to this JVM. */
    static Class<?> compile(Path folder, String name, String source) throws IOException, IllegalAccessException {
        String packageName = RecipeCompiler.class.getPackageName();
        Path file = Files.writeString(folder.resolve(name + ".java"), "package " + packageName + ";\n" + source);
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        String classPath = System.getProperty("java.class.path");

        int status = ToolProvider.getSystemJavaCompiler()
                .run(null, null, errors, "-proc:none", "-parameters", "-cp", classPath, file.toString());

        assertThat(status).as(errors.toString(StandardCharsets.UTF_8)).isZero();
        return MethodHandles.lookup().defineClass(Files.readAllBytes(folder.resolve(name + ".class")));
    }
}
