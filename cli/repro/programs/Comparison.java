/** Runs an experiment as its control and with the bug, and ends the program. */
public class Comparison {
    public interface Experiment {
        Object run(boolean isControl) throws Exception;
    }

    /**
     * Exits with 1 if only the control has the expected result, with 0 if both have it, and otherwise with 2.
     */
    public static void run(String expected, Experiment experiment) {
        if (System.getProperty("log4j2.level") == null) System.setProperty("log4j2.level", "OFF");
        try {
            System.out.println("Expected: " + expected);
            String control = String.valueOf(experiment.run(true));
            System.out.println("Control:  " + control);
            if (!control.equals(expected)) end(2, "The control failed, so this run proves nothing.");

            String actual = String.valueOf(experiment.run(false));
            System.out.println("Actual:   " + actual);
            if (actual.equals(expected)) end(0, "This run did not show the bug.");
            end(1, "The bug was reproduced.");
        } catch (Throwable error) {
            error.printStackTrace();
            end(2, "The experiment could not be completed. -Dlog4j2.level=INFO shows Kafka's log.");
        }
    }

    private static void end(int exitCode, String message) {
        System.out.println(message);
        System.exit(exitCode);
    }
}
