package io.flotilla.programs;

import java.util.List;
import java.util.Map;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;

/** Hands the SASL client its name and password. Kafka 2.8's own handler calls Subject.getSubject, which fails on Java 25. */
public final class PasswordHandler implements AuthenticateCallbackHandler {
    private Map<String, ?> login = Map.of();

    @Override
    public void configure(Map<String, ?> settings, String mechanism, List<AppConfigurationEntry> entries) {
        login = entries.getFirst().getOptions();
    }

    @Override
    public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
        for (Callback callback : callbacks) {
            switch (callback) {
                case NameCallback name -> name.setName((String) login.get("username"));
                case PasswordCallback password -> password.setPassword(((String) login.get("password")).toCharArray());
                default -> throw new UnsupportedCallbackException(callback);
            }
        }
    }

    @Override
    public void close() {}
}
