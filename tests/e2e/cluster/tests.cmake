# Clusters of the built-in store, through the program, and the oracles of their verdicts and causes.
foreach(subject detectors incidents measurements operator_steps preload primary raft_groups
    search_reports availability
    rebalancing reconciliation verdicts combinations controls presets refill causes audits promotion wording
    procedures write_fates fault_ends first_screen omissions as_asked absent_replicas one_cause lasting_harm
    limits)
  rejoin_test("e2e/cluster: ${subject}" TIER default TARGETS rejoin
    COMMAND python3 -B ${here}/e2e/cluster/${subject}.py ${rejoin})
endforeach()
rejoin_test("e2e/cluster: the checkup in the reports of a search" TIER default TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/cluster/checkup_reports.py ${rejoin} Store)
rejoin_test("e2e/cluster: excuses" TIER extended TARGETS rejoin-hunt
  COMMAND python3 -B ${here}/e2e/cluster/excuses.py $<TARGET_FILE:rejoin-hunt>)
rejoin_test("e2e/cluster: excuses for outages" TIER extended TARGETS rejoin-hunt
  COMMAND python3 -B ${here}/e2e/cluster/service_excuses.py $<TARGET_FILE:rejoin-hunt>)
rejoin_test("oracles/availability: majority-serves agrees with the client history" TIER extended
  TARGETS rejoin COMMAND python3 -B ${here}/oracles/availability/run.py ${rejoin})
rejoin_test("oracles/ownership: verdicts on sharded systems follow from their nodes' answers" TIER extended
  TARGETS rejoin COMMAND python3 -B ${here}/oracles/ownership/run.py ${rejoin})
rejoin_test("e2e/cluster: later faults, limits and expectations hide no failure" TIER extended
  TARGETS rejoin-hunt COMMAND python3 -B ${here}/e2e/cluster/monotonic_verdicts.py $<TARGET_FILE:rejoin-hunt>)
rejoin_test("e2e/cluster: only faults that could delay a recovery restart its bound" TIER default
  TARGETS rejoin COMMAND python3 -B ${here}/e2e/cluster/restarted_bounds.py ${rejoin})
rejoin_test("e2e/cluster: each preset breaks only what its design explains" TIER extended
  TARGETS rejoin COMMAND python3 -B ${here}/e2e/cluster/preset_searches.py ${rejoin})
rejoin_test("e2e/cluster: each preset breaks only what its design explains, in further seeds" TIER nightly
  TARGETS rejoin COMMAND python3 -B ${here}/e2e/cluster/preset_searches.py ${rejoin} --seeds 50026..50100)
rejoin_test("e2e/cluster: each preset breaks only what its design explains, in long searches" TIER campaign
  TARGETS rejoin COMMAND python3 -B ${here}/e2e/cluster/preset_searches.py ${rejoin} --seeds 50001..50500)
rejoin_test("e2e/cluster: a sample of `fuzz everything`, and its features" TIER extended TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/cluster/everything.py ${rejoin} Sample Features)
rejoin_test("e2e/cluster: `fuzz everything` passes, and draws every plugin" TIER nightly TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/cluster/everything.py ${rejoin} Plugins)
rejoin_test("oracles/search: mutants, and searches for planted bugs" TIER extended TARGETS rejoin-hunt
  COMMAND python3 -B ${here}/oracles/search/self_test.py $<TARGET_FILE:rejoin-hunt>)
rejoin_test("oracles/causes: the causes of generated failures are true" TIER extended TARGETS rejoin
  COMMAND python3 -B ${here}/oracles/causes/run.py ${rejoin})
rejoin_test("oracles/causes: the cures of generated failures remove the harm" TIER extended TARGETS rejoin
  COMMAND python3 -B ${here}/oracles/causes/cures.py ${rejoin})
rejoin_test("oracles/causes: the causes of 60 further failures are true" TIER nightly TARGETS rejoin
  COMMAND python3 -B ${here}/oracles/causes/run.py ${rejoin} --seed 1001 --failures 60)
rejoin_test("oracles/causes: the causes of a thousand failures are true" TIER campaign TARGETS rejoin
  COMMAND python3 -B ${here}/oracles/causes/run.py ${rejoin} --seed 1001 --failures 1000)
rejoin_test("oracles/causes: more preloaded keys do not change a cause" TIER extended TARGETS rejoin
  COMMAND python3 -B ${here}/oracles/causes/sizes.py ${rejoin} --failures 5)
rejoin_test("oracles/causes: more preloaded keys change none of 15 further causes" TIER nightly TARGETS rejoin
  COMMAND python3 -B ${here}/oracles/causes/sizes.py ${rejoin} --seed 1001 --failures 15)
rejoin_test("oracles/causes: more preloaded keys change none of 200 causes" TIER campaign TARGETS rejoin
  COMMAND python3 -B ${here}/oracles/causes/sizes.py ${rejoin} --seed 1001 --failures 200)
rejoin_test("e2e/cluster: staleness over time follows the WARS model" TIER nightly TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/cluster/staleness_curve.py ${rejoin})
rejoin_test("e2e/cluster: the published results are reproduced" TIER nightly TARGETS rejoin
  COMMAND ${here}/e2e/cluster/published.sh ${rejoin})
rejoin_test("e2e/cluster: the published results that need few trials are reproduced" TIER extended
  TARGETS rejoin COMMAND ${here}/e2e/cluster/published.sh ${rejoin} jump-join rendezvous-join
    rateless-iblt-4 raft-split-5 swim-suspicion)
rejoin_test("sim/explore/fuzz: a lost log of one of two voters is not blamed on Raft" TIER default TARGETS rejoin
  PROPERTIES PASS_REGULAR_EXPRESSION "^PASS.*node-2 lost its log"
  COMMAND ${rejoin} run ${PROJECT_SOURCE_DIR}/scenarios/regressions/found/two-voters.yaml)
