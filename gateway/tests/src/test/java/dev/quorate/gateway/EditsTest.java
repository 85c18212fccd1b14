package dev.quorate.gateway;

import dev.quorate.core.mistakes.EditsContractTest;

class EditsTest extends EditsContractTest {}
