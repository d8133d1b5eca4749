;; Judges histories that `rejoin run --out edn` and `--out edn-elle` write, and compares the verdict
;; on each key with that of the invariant `linearizable`.
;;
;;   judge.clj own        by the search below, with the rules of knossos.model/register
;;   judge.clj checkers   by Knossos and Elle; status 77, skipped, where they are not
;;
;; Standard input: for each run and for each way of telling its history a map
;; {:run NAME, :terms :registers|:transactions, :refuted [KEY...], :undecided [KEY...]}, then the
;; lines of the history. Exit status 1 when there is a disagreement, or a rule of Jepsen's histories
;; is broken.
(require '[clojure.edn :as edn])

(defn sections
  "Pairs of a run and its history."
  [reader]
  (->> (repeatedly #(edn/read {:eof nil} reader))
       (take-while some?)
       (reduce (fn [done each]
                 (if (:run each)
                   (conj done [each []])
                   (update-in done [(dec (count done)) 1] conj each)))
               [])))

(defn broken-rule
  "What of a history Jepsen would not take, if anything."
  [{:keys [terms]} history]
  (loop [[op & more] history, index 0, time 0, open {}]
    (let [{:keys [type process f value]} op
          invocation (open process)]
      (cond
        (nil? op) (when (seq open) "an operation has no end")
        (not= index (:index op)) (str "index " index " is not the next one")
        (< (:time op) time) (str "time runs backwards at " index)
        (and (= terms :registers) (not (#{:read :write} f))) (str "a register knows no " f)
        (and (= terms :registers) (= type :ok) (nil? (second value)))
        (str "what " index " read is left open")
        (= type :invoke) (if invocation
                           (str "process " process " does two things at " index)
                           (recur more (inc index) (:time op) (assoc open process op)))
        (not= f (:f invocation)) (str index " answers nothing that was asked")
        :else (recur more (inc index) (:time op) (dissoc open process))))))

(defn by-key
  "The histories of single keys, as jepsen.independent makes them of tuples."
  [history]
  (update-vals (group-by (comp first :value) history)
               (fn [ops] (mapv #(update % :value second) ops))))

;; ---- By ourselves ------------------------------------------------------------------------------

(defn calls
  "What was done, with the places in the history between which it took effect."
  [history]
  (loop [[[place op] & more] (map-indexed vector history), open {}, done []]
    (if (nil? op)
      done
      (let [[call {:keys [f]}] (open (:process op))
            ended (fn [end] (conj done {:f f, :value (:value op), :call call, :end end}))]
        (case (:type op)
          :invoke (recur more (assoc open (:process op) [place op]) done)
          :ok (recur more open (ended place))
          :fail (recur more open done)
          :info (recur more open (if (= f :write) (ended Long/MAX_VALUE) done)))))))

(defn linearizable?
  "Wing and Gong's search; nil when it takes more than `steps-max` steps."
  [history steps-max]
  (let [calls (calls history)]
    (loop [steps 0, todo [[(set calls) :absent]], seen #{}]
      (let [[left value :as state] (peek todo)
            first-end (when state (reduce min Long/MAX_VALUE (map :end left)))]
        (cond
          (nil? state) false
          (= first-end Long/MAX_VALUE) true
          (= steps steps-max) nil
          (seen state) (recur (inc steps) (pop todo) seen)
          :else
          (recur (inc steps)
                 (into (pop todo)
                       (for [{:keys [f call] :as each} left
                             :when (< call first-end)
                             :when (or (= f :write) (= (:value each) value))]
                         [(disj left each) (if (= f :write) (:value each) value)]))
                 (conj seen state)))))))

;; ---- By those who know -------------------------------------------------------------------------

(defn checker
  "A function of another project, or the end of this program."
  [name]
  (try (requiring-resolve name)
       (catch java.io.FileNotFoundException _
         (println "skipped:" name "is not on the class path REJOIN_JEPSEN")
         (System/exit 77))))

(defn knossos []
  (let [analysis (checker 'knossos.competition/analysis)
        register (checker 'knossos.model/register)
        parsed (checker 'knossos.history/parse-ops)]
    (fn [history] (:valid? (analysis (register :absent) (parsed history))))))

(defn elle []
  (let [check (checker 'elle.rw-register/check)
        history-of (checker 'jepsen.history/history)]
    (fn [history]
      (:valid? (check {:consistency-models [:strict-serializable], :linearizable-keys? true}
                      (history-of history))))))

;; ---- Comparing ---------------------------------------------------------------------------------

(defn disagreements
  "`register`, `transactions`: what judges the history of a key, or of a run; true, false, or
  something else when undecided."
  [{:keys [register transactions]} [{:keys [run terms refuted undecided] :as head} history]]
  (if-let [rule (broken-rule head history)]
    [(str run ", " (name terms) ": " rule)]
    (case terms
      :registers
      (for [[key ops] (by-key history)
            :when (not-any? #{key} undecided)
            :let [found (register ops), expected (not-any? #{key} refuted)]
            :when (and (boolean? found) (not= found expected))]
        (str run ", " key ": " (if found "linearizable" "not linearizable")
             ", and the invariant says otherwise"))
      ;; Of what is refuted Elle finds only what makes a cycle.
      :transactions
      (when (and transactions (empty? refuted) (empty? undecided)
                 (false? (transactions history)))
        [(str run ": Elle finds an anomaly, and the invariant nothing")]))))

(let [judges (if (= (first *command-line-args*) "checkers")
               {:register (knossos), :transactions (elle)}
               {:register #(linearizable? % 100000)})
      all (sections (java.io.PushbackReader. *in*))
      found (mapcat #(disagreements judges %) all)]
  (run! println found)
  (println (count all) "histories," (reduce + (map (comp count second) all)) "lines,"
           (count (mapcat (comp :refuted first) all)) "keys refuted," (count found) "disagreements")
  (flush)
  (System/exit (if (or (seq found) (empty? all)) 1 0)))
