/**
 * Feeds the taint analysis from the transcript of an agent that runs outside the gateway. It runs
 * beside the model call and outside any actor, and gives the run only bounded evidence.
 */
@NullMarked
package io.signalbox.runtime.modelcall.taint;

import org.jspecify.annotations.NullMarked;
