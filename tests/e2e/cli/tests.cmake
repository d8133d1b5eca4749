# The commands: their files and flags, comparisons, campaigns, `serve`, and the oracles of their reports.
rejoin_test("e2e/cli: inputs are not overwritten, and names may start with x-" TIER default TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/cli/inputs.py ${rejoin})
rejoin_test("e2e/cli: time limits end endless runs, and long work prints lines" TIER default
  TARGETS rejoin COMMAND python3 -B ${here}/e2e/cli/long_work.py ${rejoin} Store)
rejoin_test("e2e/cli: help, lists, hints and flags serve a new user at 80 columns" TIER default
  TARGETS rejoin COMMAND python3 -B ${here}/e2e/cli/first_hour.py ${rejoin})
rejoin_test("oracles/requests: a sample of searches reports every absent fault" TIER default
  TARGETS rejoin COMMAND python3 -B ${here}/oracles/requests/run.py ${rejoin} --every 37)
rejoin_test("oracles/requests: a larger sample reports them, and agrees with single runs" TIER extended
  TARGETS rejoin COMMAND python3 -B ${here}/oracles/requests/run.py ${rejoin} --every 14)
rejoin_test("oracles/requests: searches report every absent fault, and agree with single runs" TIER nightly
  TARGETS rejoin COMMAND python3 -B ${here}/oracles/requests/run.py ${rejoin})
rejoin_test("oracles/metamorphic: commands and their outputs agree" TIER default TARGETS rejoin
  COMMAND python3 -B ${here}/oracles/metamorphic/commands.py ${rejoin})
rejoin_test("oracles/procedures: the oracle tells good histories from bad ones" TIER default
  COMMAND python3 -B ${here}/oracles/procedures/self_test.py)
rejoin_test("oracles/procedures: reports on generated timelines agree with the oracle" TIER default
  TARGETS rejoin COMMAND python3 -B ${here}/oracles/procedures/run.py ${rejoin} --seeds 1..100)
rejoin_test("oracles/procedures: corrected reports keep their exact counts" TIER default
  TARGETS rejoin COMMAND python3 -B ${here}/oracles/procedures/saved.py ${rejoin} corrected_reports)
rejoin_test("oracles/procedures: timelines that corrected the oracle keep their exact counts" TIER default
  TARGETS rejoin COMMAND python3 -B ${here}/oracles/procedures/saved.py ${rejoin} corrected_oracle)
rejoin_test("oracles/procedures: reports on hundreds of timelines agree with it" TIER nightly
  TARGETS rejoin COMMAND python3 -B ${here}/oracles/procedures/run.py ${rejoin} --seeds 1..400)
rejoin_test("oracles/procedures: reports on thousands of timelines agree with it" TIER campaign
  TARGETS rejoin COMMAND python3 -B ${here}/oracles/procedures/run.py ${rejoin} --seeds 401..6000)
rejoin_test("e2e/released: files of the last release still open, and its failures still fail" TIER default
  TARGETS rejoin rejoin_test_released PACKAGES git
  COMMAND env REJOIN_TEST_RELEASED=$<TARGET_FILE:rejoin_test_released>
          python3 -B ${here}/e2e/released/released.py ${rejoin})
rejoin_test("e2e/compare: the risk of a winner" TIER default TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/compare/risks.py ${rejoin} BuiltIn)
rejoin_test("e2e/compare: risks, remedies and the search of external winners" TIER extended
  TARGETS rejoin COMMAND python3 -B ${here}/e2e/compare/risks.py ${rejoin} BuiltInVariants External)
rejoin_test("e2e/compare: racing" TIER nightly TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/compare/racing.py ${rejoin})
foreach(subject whole_cost calculated)
  rejoin_test("e2e/compare: ${subject}" TIER extended TARGETS rejoin
    COMMAND python3 -B ${here}/e2e/compare/${subject}.py ${rejoin})
endforeach()
rejoin_test("e2e/compare: artefacts" TIER extended TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/compare/artefacts.py ${rejoin} Cases)
foreach(subject recommendations service equal_tests incidents candidates measured phases caveats)
  rejoin_test("e2e/compare: ${subject}" TIER default TARGETS rejoin
    COMMAND python3 -B ${here}/e2e/compare/${subject}.py ${rejoin})
endforeach()
rejoin_test("e2e/compare: reasons" TIER default TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/compare/reasons.py ${rejoin} Cases)
rejoin_test("e2e/compare: reruns confirm the reasons of generated questions" TIER extended TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/compare/reasons.py ${rejoin} Many)
# The nightly tier runs the first question of each long list, and the campaign runs all.
function(sampled_test claim script)
  set(command python3 -B ${here}/e2e/compare/${script} ${rejoin} ${ARGN})
  rejoin_test("e2e/compare: ${claim}, a sample" TIER nightly TARGETS rejoin COMMAND env REJOIN_SAMPLE=1 ${command})
  rejoin_test("e2e/compare: ${claim}" TIER campaign TARGETS rejoin COMMAND ${command})
endfunction()
sampled_test("artefacts of generated questions" artefacts.py Generated)
sampled_test("scaled runs estimate the full size" scaling.py)
sampled_test("generated questions" generated.py)
rejoin_test("e2e/cli: every example of --help works" TIER nightly TARGETS rejoin rejoin-hunt
  STEPS playground compose COMMAND python3 -B ${here}/e2e/cli/help_examples.py ${rejoin})
rejoin_test("e2e/strategies: sync handlers in Python" TIER extended TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/strategies/handlers.py ${rejoin} Python)
rejoin_test("e2e/strategies: the starter in Go" TIER extended TARGETS rejoin PACKAGES ${go}
  COMMAND python3 -B ${here}/e2e/strategies/handlers.py ${rejoin} Go)
rejoin_test("e2e/cli: results keep apart, and the files of other tools are read" TIER default TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/cli/files.py ${rejoin})
rejoin_test("e2e/cli: commands do all that their files ask for" TIER default TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/cli/whole_files.py ${rejoin})
rejoin_test("e2e/cli: the data of a page agrees with the trace and the report" TIER default TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/cli/pages.py ${rejoin})
rejoin_test("e2e/serve: commands, shutdown and bad input" TIER default TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/serve/commands.py ${rejoin})
rejoin_test("e2e/serve: real nodes behave as simulated ones do" TIER extended TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/serve/agreement.py ${rejoin} Agreement)
function(campaign_test subject tier)
  rejoin_test("e2e/campaign: ${subject}" TIER ${tier} TARGETS rejoin ${ARGN}
    PROPERTIES ENVIRONMENT REJOIN=${rejoin} COMMAND python3 -B ${here}/e2e/campaign/${subject}.py)
endfunction()
campaign_test(control_plane extended)
campaign_test(history extended PACKAGES git)
campaign_test(parallel nightly STEPS engines)
campaign_test(pods nightly)
campaign_test(saved extended)
campaign_test(slurm_errors extended)
campaign_test(slurm nightly STEPS engines PACKAGES iproute2)
