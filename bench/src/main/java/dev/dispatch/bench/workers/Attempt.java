package dev.dispatch.bench.workers;

/**
 * An attempt of a turn, as a {@link CallingWorker} describes it in the path of its request.
 *
 * @param counter the number of earlier turns, from the state
 * @param parent the token of the attempt that produced the state; 0 in the first turn
 * @param id of the turn
 * @param process the process id of the instance
 * @param lateMillis time from the deadline to the start of the attempt
 * @param beganAt the start of the attempt by {@link System#nanoTime()}, which the processes of one machine share
 */
record Attempt(String worker, long counter, long parent, String id, long process, long lateMillis, long beganAt) {
    static Attempt parse(String path) {
        String[] parts = path.split("/", -1);
        return new Attempt(
                parts[1],
                Long.parseLong(parts[2]),
                Long.parseLong(parts[3]),
                parts[4],
                Long.parseLong(parts[5]),
                Long.parseLong(parts[6]),
                Long.parseLong(parts[7]));
    }

    String path() {
        return "/" + worker + "/" + counter + "/" + parent + "/" + id + "/" + process + "/" + lateMillis + "/"
                + beganAt;
    }
}
