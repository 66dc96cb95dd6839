package dev.dispatch.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.bench.messages.MessageShape;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class CommandLineTests {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final CommandLine line =
            Bench.commandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(err));

    @Test
    void helpListsAllScenarios() {
        assertThat(line.execute("--help")).isZero();
        String names = Scenarios.ALL.stream().map(Scenario::name).collect(Collectors.joining(", "));
        assertThat(out.toString().replaceAll("\\s+", " ")).contains(names.replace(", live", " or live"));
    }

    @Test
    void helpListsAllShapesOfMessages() {
        line.execute("--help");
        String help = out.toString().replaceAll("-\\s+", "-");
        assertThat(MessageShape.values()).allSatisfy(shape -> assertThat(help).contains(shape.toString()));
    }

    @ParameterizedTest
    @CsvSource({
        "nonsense, unknown scenario",
        "--heroes=many, is no number of heroes",
        "--peers=akka, unknown peer",
        "workers --shapes=round, unknown shape",
        "workers --shapes=every:0, has no workload 0",
        "workers --shapes=every:4, has no workload 4",
        "workers --rate=-1, must be at least 0",
        "workers --warm-up=long, is no duration",
        "messages --shapes=every, unknown shape 'every' of messages",
        "messages --instances=0, must be from 1 to 5",
        "messages --instances=6, must be from 1 to 5",
        "--redraw --output=nowhere, does not exist",
        "start --checkouts=nowhere, is no checkout of Dispatch",
        "--window=soon, is no duration",
        "--nonsense, --nonsense",
    })
    void reportsWrongArgumentInOneLine(String argument, String message) {
        assertThat(line.execute(argument.split(" "))).isEqualTo(2);
        assertThat(err.toString().lines())
                .singleElement()
                .asString()
                .startsWith("bench: ")
                .contains(message);
        assertThat(out.toString()).isEmpty();
    }
}
