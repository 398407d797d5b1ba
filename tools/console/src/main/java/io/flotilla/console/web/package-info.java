/** What all pages share: routing, sessions, the guards of every request, and helpers for templates. */
@NullMarked
package io.flotilla.console.web;

import org.jspecify.annotations.NullMarked;
