package io.flotilla.broker.config.iceberg;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Removes the catalog's secrets from error texts, since a server or library may quote what it was sent. Immutable. */
public final class CatalogSecrets {
    private static final String HIDDEN = "[hidden]";

    /** Values that are no secret under any name. Hiding them would garble the cause. */
    private static final Pattern HARMLESS = Pattern.compile("true|false|\\d{1,5}|.{0,3}|Bearer|https?://[^@?]*");

    /** Secrets that the catalog handed out, and that no property has. */
    private static final Pattern ISSUED = Pattern.compile(
            "(?i)(Bearer |(?:token|secret|secret-access-key|signature|credential)(?:=|\"\\s*:\\s*\"))[^\\s\"&,]{8,}");

    /** The longest first, because one may contain another. */
    private final List<String> secrets;

    public CatalogSecrets(Map<String, String> brokerProperties) {
        this.secrets = IcebergProperties.catalog(brokerProperties).entrySet().stream()
                .filter(property -> IcebergProperties.isSecret(property.getKey()))
                .map(Map.Entry::getValue)
                .filter(HARMLESS.asMatchPredicate().negate())
                // A credential is ID:SECRET, and the client sends the two apart.
                .flatMap(value -> Stream.of(value, value.replaceFirst("^[^: ]*[: ]", "")))
                .filter(HARMLESS.asMatchPredicate().negate())
                .flatMap(value -> Stream.of(value, URLEncoder.encode(value, StandardCharsets.UTF_8)))
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
    }

    public String hide(String text) {
        String hidden = text;
        for (String secret : secrets) {
            hidden = hidden.replace(secret, HIDDEN);
        }
        return ISSUED.matcher(hidden).replaceAll("$1" + HIDDEN);
    }
}
