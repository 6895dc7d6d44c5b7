package io.signalbox.engine.crew;

/**
 * An agent, tool or crew that a crew definition refers to.
 *
 * @param reportMissing adds the validation error that this dependency does not exist
 */
public record CrewDependency(String kind, String name, Runnable reportMissing) {}
