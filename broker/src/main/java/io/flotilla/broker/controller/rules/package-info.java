/** The rules by which the controller accepts or refuses a request's entries and settings. They write no metadata. */
package io.flotilla.broker.controller.rules;
