package dev.quorate.simulation;

import dev.quorate.core.mistakes.EditsContractTest;

class EditsTest extends EditsContractTest {}
