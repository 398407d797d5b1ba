package io.flotilla.console.access;

/**
 * What a page asks the user to confirm.
 *
 * @param noun what is deleted, such as {@code user}
 * @param subject which one
 * @param effect a sentence on what follows
 * @param name what the user must type
 */
public record Deletion(String noun, String subject, String effect, String name) {}
