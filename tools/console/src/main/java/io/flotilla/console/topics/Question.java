package io.flotilla.console.topics;

import io.flotilla.client.preview.Preview;
import java.util.Map;

/**
 * An action on a topic that waits for the user's confirmation, which posts it to the same path again.
 *
 * @param submit the text of the button
 * @param back where Cancel leads, below the topic's path
 * @param fields the action's form
 */
public record Question(
        String topic, String title, String submit, String back, Preview preview, Map<String, String> fields) {}
