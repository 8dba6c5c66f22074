/*
 * Tests an offset index, a time index and a checksum with ktck, without a broker:
 *
 *     ktck run 'stdio:java Adapter.java'
 *
 * Replace the first part by your library, and list in OPERATIONS what it has. ktck writes one JSON line for
 * each operation to standard input, and reads one line with the answer. int64 values are decimal strings,
 * bytes are base64. Log to standard error.
 */
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.Base64;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

class Adapter {

    // The library under test.

    /** The position of the last key at or below the target, or -1. */
    static int lastAtOrBelow(long[] keys, long target) {
        int low = 0;
        int high = keys.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (keys[middle] <= target) low = middle + 1;
            else high = middle;
        }
        return low - 1;
    }

    // The adapter.

    static final String OPERATIONS = "[\"checksum.crc32c\",\"offsetIndex.lookup\",\"timeIndex.lookup\"]";

    /**
     * ktck writes no blanks, and the fields in the order of the schema. With a JSON library you need no
     * patterns.
     */
    static final Pattern REQUEST = Pattern.compile("\\{\"id\":(\\d+),\"operation\":\"([^\"]+)\",\"args\":(.*)}");
    static final Pattern OFFSET_ENTRY = Pattern.compile("\\{\"offset\":\"(-?\\d+)\",\"position\":(\\d+)}");
    static final Pattern TIME_ENTRY = Pattern.compile("\\{\"timestamp\":\"(-?\\d+)\",\"offset\":\"(\\d+)\"}");

    static String field(String args, String name) {
        var last = Pattern.compile(".*\"" + name + "\":\"([^\"]*)\"").matcher(args);
        if (!last.lookingAt()) throw new IllegalArgumentException(name + " is missing");
        return last.group(1);
    }

    static String checksum(String args) {
        var crc = new CRC32C();
        crc.update(Base64.getDecoder().decode(field(args, "bytes")));
        return "{\"checksum\":" + crc.getValue() + "}";
    }

    /** Looks up the target in the entries, and returns the found entry or the default. */
    static MatchResult lookUp(Pattern entry, String args, String target) {
        List<MatchResult> entries = entry.matcher(args).results().toList();
        long[] keys = entries.stream().mapToLong(each -> Long.parseLong(each.group(1))).toArray();
        int found = lastAtOrBelow(keys, Long.parseLong(field(args, target)));
        return found < 0 ? null : entries.get(found);
    }

    static String lookUpOffset(String args) {
        MatchResult found = lookUp(OFFSET_ENTRY, args, "offset");
        return found != null ? found.group() : "{\"offset\":\"" + field(args, "baseOffset") + "\",\"position\":0}";
    }

    static String lookUpTime(String args) {
        MatchResult found = lookUp(TIME_ENTRY, args, "timestamp");
        return found != null ? found.group() : "{\"timestamp\":\"-1\",\"offset\":\"" + field(args, "baseOffset") + "\"}";
    }

    static String perform(String operation, String args) {
        return switch (operation) {
            case "hello" -> "{\"protocol\":1,\"name\":\"my-index\",\"version\":\"0.1.0\",\"operations\":" + OPERATIONS + "}";
            case "checksum.crc32c" -> checksum(args);
            case "offsetIndex.lookup" -> lookUpOffset(args);
            case "timeIndex.lookup" -> lookUpTime(args);
            default -> throw new IllegalArgumentException(operation + " is not in OPERATIONS");
        };
    }

    public static void main(String[] words) throws IOException {
        var lines = new BufferedReader(new InputStreamReader(System.in));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            var request = REQUEST.matcher(line);
            if (!request.matches()) throw new IOException("This is no request: " + line);
            String answer;
            try {
                answer = "\"ok\":" + perform(request.group(2), request.group(3));
            } catch (RuntimeException error) { // An error of the library is an answer; the adapter goes on.
                String message = String.valueOf(error.getMessage()).replaceAll("[\"\\\\\\p{Cntrl}]", " ");
                answer = "\"error\":{\"code\":\"" + error.getClass().getSimpleName() + "\",\"message\":\"" + message + "\"}";
            }
            System.out.println("{\"id\":" + request.group(1) + "," + answer + "}");
        }
    }
}
