package io.flotilla.itests.security;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Background;
import io.flotilla.itests.harness.Command;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** MIT's KDC on loopback. It and its tools use only the files in one directory, and ask no DNS server. */
final class Kdc implements AutoCloseable {
    static final String REALM = "FLOTILLA.TEST";

    private final Path dir;
    private final Background process;

    Kdc(Path dir) throws IOException {
        this.dir = dir;
        assumeTrue(
                tool("sh", "-c", "command -v krb5kdc && command -v kadmin.local && command -v kinit")
                        .works(),
                "MIT Kerberos is not installed; on Debian: apt-get install krb5-kdc krb5-admin-server krb5-user"
                        + " libsasl2-modules-gssapi-mit");
        int port = FreePorts.one();
        Files.writeString(conf(), """
                [libdefaults]
                default_realm = %1$s
                dns_lookup_kdc = false
                dns_lookup_realm = false
                dns_canonicalize_hostname = false
                qualify_shortname = ""
                rdns = false
                udp_preference_limit = 1
                [realms]
                %1$s = {
                  kdc = 127.0.0.1:%2$d
                }
                """.formatted(REALM, port));
        Files.writeString(dir.resolve("kdc.conf"), """
                [realms]
                %1$s = {
                  kdc_listen = 127.0.0.1:%2$d
                  kdc_tcp_listen = 127.0.0.1:%2$d
                  database_name = %3$s/principals
                  key_stash_file = %3$s/stash
                }
                [logging]
                default = FILE:%3$s/kdc.log
                """.formatted(REALM, port, dir));
        tool("kdb5_util", "create", "-s", "-P", "master").run().orFail();
        process = new Background(tool("krb5kdc", "-n"), dir.resolve("kdc.out"));
        add("ready");
        Await.until("the KDC answers", () -> kinit("ready", "ready").works());
    }

    Path conf() {
        return dir.resolve("krb5.conf");
    }

    Path keytab(String name) {
        return dir.resolve(name + ".keytab");
    }

    Path cache(String name) {
        return dir.resolve(name + ".cache");
    }

    /** Creates a principal with a keytab of its name. */
    void add(String principal) {
        add(principal, principal);
    }

    void add(String principal, String keytab) {
        admin("addprinc", "-randkey", "+requires_preauth", principal);
        newKey(principal, keytab);
    }

    /** Gives a principal its next key version, and adds that to a keytab. */
    void newKey(String principal, String keytab) {
        admin("ktadd", "-k", keytab(keytab).toString(), principal);
    }

    void admin(String... words) {
        tool("kadmin.local", "-p", "test").and(words).run().orFail();
    }

    /** Fills a ticket cache from the keytab of the principal's name. */
    Command kinit(String principal, String cache) {
        return withCache(cache).and("kinit", "-k", "-t", keytab(principal).toString(), principal);
    }

    /** The words before a program that uses a ticket cache. */
    Command withCache(String cache) {
        return tool("KRB5CCNAME=FILE:" + cache(cache));
    }

    private Command tool(String... words) {
        return Command.of("env", "PATH=" + System.getenv("PATH") + ":/usr/sbin", "KRB5_CONFIG=" + conf())
                .and("KRB5_KDC_PROFILE=" + dir.resolve("kdc.conf"), "KRB5CCNAME=FILE:" + cache("unused"))
                .and(words);
    }

    /** The words before a JVM that uses this KDC and a JAAS file. */
    List<String> java(Path jaas) {
        return List.of(
                "env",
                "JAVA_TOOL_OPTIONS=-Djava.security.krb5.conf=" + conf() + " -Djava.security.auth.login.config=" + jaas);
    }

    /** Returns a JAAS entry. */
    String entry(String principal, String keytab) {
        return "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true keyTab=\"%s\" principal=\"%s@%s\";"
                .formatted(keytab(keytab), principal, REALM);
    }

    @Override
    public void close() {
        process.close();
    }
}
