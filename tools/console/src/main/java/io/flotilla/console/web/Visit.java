package io.flotilla.console.web;

import gg.jte.ContentType;
import gg.jte.TemplateEngine;
import gg.jte.output.StringOutput;
import io.flotilla.broker.http.server.Request;
import io.flotilla.broker.http.server.Response;
import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.preview.ClusterName;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One request as a page sees it: its parameters, its user and that user's client. For one thread. */
public final class Visit implements AutoCloseable {
    /** A page gives up on a broker soon, and shows the rest. */
    private static final long PAGE_TIMEOUT_MS = 2_000;

    private static final long ACTION_TIMEOUT_MS = 15_000;
    private static final Duration CLUSTER_NAME_MAX_AGE = Duration.ofMinutes(1);
    private static final String NOTICE = "done";
    private static final TemplateEngine TEMPLATES = TemplateEngine.createPrecompiled(ContentType.Html);

    private final Request request;
    private final Session session;
    private final Policy policy;
    private final Map<String, List<String>> parameters = new LinkedHashMap<>();
    private final Set<String> missingParts = new LinkedHashSet<>();
    private Map<String, String> variables = Map.of();
    private Clients.@Nullable Lease lease;

    private record Named(@Nullable ClusterName cluster) {}

    Visit(Request request, Session session, Policy policy) {
        this.request = request;
        this.session = session;
        this.policy = policy;
    }

    void readParameters() {
        parameters.putAll(Links.parameters(request.query()));
        if (isAction()) {
            parameters.putAll(Links.parameters(request.body()));
        }
    }

    Response run(Router.Match match) {
        variables = match.variables();
        return match.handler().handle(this);
    }

    Request request() {
        return request;
    }

    boolean isAction() {
        return request.method().equals("POST");
    }

    /** Whether console.js sent the request, and so shows a failure in place. */
    public boolean isFromScript() {
        return !request.header("x-console").isEmpty();
    }

    /** Returns a client that acts as the user. It lasts until the request ends; do not close it. */
    public KafkaClient client() {
        if (lease == null) {
            lease = session.lease(request.remoteHost());
            lease.client().setTimeoutMs(isAction() ? ACTION_TIMEOUT_MS : PAGE_TIMEOUT_MS);
            lease.client().brokers().onMissingPart(missingParts::add);
        }
        return lease.client();
    }

    /** Names the brokers whose part this page lacks, in sentences. The layout shows them. */
    public List<String> missingParts() {
        return missingParts.stream().map(Formats::sentence).toList();
    }

    /** Names the cluster; nothing before the login, or if it does not answer. */
    public Optional<ClusterName> cluster() {
        if (lacksLogin()) {
            return Optional.empty();
        }
        Supplier<Named> query = () -> {
            try {
                return new Named(ClusterName.of(client()));
            } catch (ClientException | Refusal e) {
                return new Named(null);
            }
        };
        return Optional.ofNullable(memory().cached("cluster name", Named.class, CLUSTER_NAME_MAX_AGE, query)
                .cluster());
    }

    /** Returns what the user may do. Ask before you offer a button or load a part that needs a right. */
    public Rights may() {
        return new Rights(this);
    }

    /** Returns what the user's session remembers between requests. */
    public Memory memory() {
        return session.memory(request.remoteHost());
    }

    /** Returns the name of the user; empty if nobody has logged in. */
    public String user() {
        return session.user();
    }

    /** Returns the user's credentials, which only this cluster may see. */
    public Identity identity() {
        return session.identity();
    }

    /** Returns the browser's IP address. */
    public String address() {
        return request.remoteHost();
    }

    /** Whether the console needs a login that this browser lacks. Such a visit must not reach the cluster. */
    public boolean lacksLogin() {
        return policy.needsLogin() && user().isEmpty();
    }

    public boolean readOnly() {
        return policy.readOnly();
    }

    public String csrfToken() {
        return session.csrfToken();
    }

    /** Returns the path, still percent-encoded. */
    public String path() {
        return request.path();
    }

    /** Returns a variable of the route, a field of the form or a parameter of the query; empty if there is none. */
    public String text(String name) {
        List<String> values = texts(name);
        return variables.getOrDefault(name, values.isEmpty() ? "" : values.get(0));
    }

    /**
     * Returns a name that the user typed or pasted, without the spaces and invisible characters around it. A link to something that
     * exists names it exactly, so read that with {@link #text}.
     */
    public String name(String field) {
        return VisibleText.strip(text(field));
    }

    /** Returns all values of a field that repeats, such as a set of checkboxes. */
    public List<String> texts(String name) {
        return parameters.getOrDefault(name, List.of());
    }

    /** Returns a whole number, or nothing if the field is blank. Refuses anything else, and a number out of range. */
    public OptionalLong number(String name, long min, long max) {
        String text = text(name).strip();
        if (text.isEmpty()) {
            return OptionalLong.empty();
        }
        try {
            long number = Long.parseLong(text);
            if (number >= min && number <= max) {
                return OptionalLong.of(number);
            }
        } catch (NumberFormatException e) {
            // Refused below, like a number out of range.
        }
        String range = max >= Integer.MAX_VALUE ? "of " + min + " or more" : "from " + min + " to " + max;
        throw Refusal.badInput(Formats.sentence(name + " must be a whole number " + range + ", not '" + text + "'"));
    }

    /** Refuses a destructive action unless the user has typed this name into the template {@code ui/confirm}. */
    public void requireConfirmation(String name) {
        if (!text("confirm").equals(name) && !text("confirm").equals(VisibleText.of(name))) {
            throw Refusal.badInput("Nothing was changed. To confirm, type the name exactly: " + name);
        }
    }

    /** Returns this page's URL with some parameters replaced, given as names and values in turn. An empty value removes one. */
    public String link(String... namesAndValues) {
        Map<String, List<String>> query = Links.parameters(request.query());
        query.remove(NOTICE);
        for (int i = 0; i < namesAndValues.length; i += 2) {
            query.put(namesAndValues[i], List.of(namesAndValues[i + 1]));
        }
        String encoded = query.entrySet().stream()
                .flatMap(parameter -> parameter.getValue().stream()
                        .filter(value -> !value.isEmpty())
                        .map(value -> Links.encode(parameter.getKey()) + "=" + Links.encode(value)))
                .collect(Collectors.joining("&"));
        return path() + (encoded.isEmpty() ? "" : "?" + encoded);
    }

    /** Renders a template, such as {@code topics/list}, whose parameters are {@code visit} and {@code model}. */
    public Response page(String template, Object model) {
        return page(200, template, model);
    }

    Response page(int status, String template, Object model) {
        StringOutput html = new StringOutput();
        TEMPLATES.render(template + ".jte", Map.of("visit", this, "model", model), new VisibleText.Output(html));
        return Response.of(status, "text/html; charset=utf-8", html.toString().getBytes(StandardCharsets.UTF_8));
    }

    /** Ends an action: sends the browser to a page, which shows the message once. */
    public Response done(String location, String message) {
        String id = Tokens.next();
        memory().forgetCached();
        memory().keep(NOTICE + id, String.class, () -> message);
        return redirect(location + (location.contains("?") ? "&" : "?") + NOTICE + "=" + id);
    }

    /** A script cannot read a redirect's target without loading the page, so it gets a header of ours. */
    Response redirect(String location) {
        return isFromScript() ? Response.text(200, "").with("x-location", location) : Response.redirect(location);
    }

    /** Returns the message of the action that led to this page, once. */
    public Optional<String> takeNotice() {
        return memory().take(NOTICE + text(NOTICE), String.class);
    }

    @Override
    public void close() {
        if (lease != null) {
            lease.release();
        }
    }
}
