package dev.dispatch.engine.cluster.protocol;

import com.sun.management.HotSpotDiagnosticMXBean;
import dev.dispatch.engine.model.mailbox.Message;
import dev.dispatch.engine.model.roster.LargeArrays;
import dev.dispatch.engine.model.value.NewWorker;
import dev.dispatch.engine.model.value.OutboxRow;
import dev.dispatch.engine.model.value.RosterBytes;
import java.lang.management.ManagementFactory;
import org.slf4j.LoggerFactory;

/**
 * Estimates the heap that states and messages take in this JVM. G1 divides the heap into regions, and a large array
 * wastes the rest of its region: with regions of 1 MB, a state of 600 KB takes 1 MB.
 *
 * <p>Use these sizes only to measure and to reserve memory. A command must not depend on them, because its backups may
 * have other regions.
 */
public final class HeapRegions {
    private static final int ARRAY_HEADER_BYTES = 16;

    /** If so many arrays fit into a region, their waste is small enough to ignore. */
    private static final int MANY_ARRAYS = 8;

    private HeapRegions() {}

    public static long bytesOf(NewWorker worker) {
        return bytesOfWorker(worker.name(), worker.state());
    }

    public static long bytesOfWorker(String name, byte[] state) {
        return RosterBytes.ofWorker(name, state) + padding(state.length);
    }

    public static long bytesOf(Message message) {
        return message.heapBytes() + padding(message.body().length);
    }

    public static long bytesOf(OutboxRow row) {
        return row.heapBytes() + row.padding(HeapRegions::padding);
    }

    public static long bytesOf(byte[] json) {
        return json.length + padding(json.length);
    }

    /** How much more heap a new state takes than the one that it replaces; 0 if it takes less. */
    public static long growth(byte[] before, byte[] after) {
        return Math.max(0, bytesOf(after) - bytesOf(before));
    }

    /** The heap that a byte array of this length wastes. */
    public static long padding(int length) {
        return length < LargeArrays.MIN_LENGTH ? 0 : padding(length, G1.REGION_BYTES);
    }

    static long padding(int length, long regionBytes) {
        long size = (long) length + ARRAY_HEADER_BYTES;
        long arraysInRegion = regionBytes / size;
        if (regionBytes == 0 || arraysInRegion >= MANY_ARRAYS) {
            return 0;
        }
        return arraysInRegion == 0 ? Math.floorMod(-size, regionBytes) : regionBytes / arraysInRegion - size;
    }

    /** A class of its own, so that only an application with large arrays asks the JVM. */
    private static final class G1 {
        /** 0 with another garbage collector. */
        static final long REGION_BYTES = regionBytes();

        private static long regionBytes() {
            try {
                var options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
                return Boolean.parseBoolean(options.getVMOption("UseG1GC").getValue())
                        ? Long.parseLong(options.getVMOption("G1HeapRegionSize").getValue())
                        : 0;
            } catch (RuntimeException | LinkageError e) {
                LoggerFactory.getLogger(HeapRegions.class).debug("This JVM does not tell the size of its regions", e);
                return 0;
            }
        }
    }
}
