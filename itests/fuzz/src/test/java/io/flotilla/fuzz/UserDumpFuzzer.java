package io.flotilla.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.cli.access.dump.UserDump;
import io.flotilla.cli.options.CommandException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;

/** A dump of Kafka's users is read, or refused with a message that shows no key. */
public final class UserDumpFuzzer {
    private static final String KEY = "k".repeat(43);

    private UserDumpFuzzer() {}

    public static List<byte[]> seeds() {
        String kraft = """
                Snapshot end offset: 7, epoch: 1
                | offset: 0 payload: {"type":"USER_SCRAM_CREDENTIAL_RECORD","data":{"name":"a","mechanism":1,\
                "salt":"c2FsdA==","storedKey":"KEY=","serverKey":"KEY=","iterations":4096}}
                | offset: 1 SnapshotFooter {"version":0}
                Log starting offset: 7
                | offset: 7 payload: {"type":"BEGIN_TRANSACTION_RECORD","data":{}}
                | offset: 8 payload: {"type":"REMOVE_USER_SCRAM_CREDENTIAL_RECORD","data":{"name":"a","mechanism":1}}
                | offset: 9 payload: {"type":"ABORT_TRANSACTION_RECORD","data":{}}
                """.replace("KEY", KEY);
        String zooKeeper = """
                Configs for user-principal 'a' are SCRAM-SHA-256=salt=c2FsdA==,stored_key=KEY=,server_key=KEY=,iterations=4096
                get /config/users/b%40c
                {"version":1,"config":{"SCRAM-SHA-256":"salt=c2FsdA==,stored_key=KEY=,server_key=KEY=,iterations=4096"}}
                """.replace("KEY", KEY);
        return List.of(kraft.getBytes(UTF_8), zooKeeper.getBytes(UTF_8));
    }

    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        UserDump dump = new UserDump();
        try {
            dump.read("dump", new ByteArrayInputStream(input));
            Fuzz.check(!dump.users(warning -> {}).isEmpty(), "a dump without users was accepted");
        } catch (CommandException refused) {
            Fuzz.check(!refused.toString().contains(KEY), "a message shows a key");
        }
    }
}
