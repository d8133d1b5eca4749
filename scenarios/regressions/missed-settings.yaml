# yaml-language-server: $schema=../schema.json
# Node-3 is isolated for 6 s while 130 settings of 1 kB each are committed. It must catch up when it returns:
# with node-1 down, the next setting cannot commit without it.
format: 1
name: missed-settings
timeline:
  - { label: cut, at: 5s, isolate: node-3, for: 6s }
  - label: missed
    after: 1s
    set:
      s1: &kb >-
        settings of a cluster can be long; settings of a cluster can be long; settings of a cluster can be long;
        settings of a cluster can be long; settings of a cluster can be long; settings of a cluster can be long;
        settings of a cluster can be long; settings of a cluster can be long; settings of a cluster can be long;
        settings of a cluster can be long; settings of a cluster can be long; settings of a cluster can be long;
        settings of a cluster can be long; settings of a cluster can be long; settings of a cluster can be long;
        settings of a cluster can be long; settings of a cluster can be long; settings of a cluster can be long;
        settings of a cluster can be long; settings of a cluster can be long; settings of a cluster can be long;
        settings of a cluster can be long; settings of a cluster can be long; settings of a cluster can be long;
        settings of a cluster can be long; settings of a cluster can be long; settings of a cluster can be long;
        settings of a cluster can be long; settings of a cluste
      s2: *kb
      s3: *kb
      s4: *kb
      s5: *kb
      s6: *kb
      s7: *kb
      s8: *kb
      s9: *kb
      s10: *kb
      s11: *kb
      s12: *kb
      s13: *kb
      s14: *kb
      s15: *kb
      s16: *kb
      s17: *kb
      s18: *kb
      s19: *kb
      s20: *kb
      s21: *kb
      s22: *kb
      s23: *kb
      s24: *kb
      s25: *kb
      s26: *kb
      s27: *kb
      s28: *kb
      s29: *kb
      s30: *kb
      s31: *kb
      s32: *kb
      s33: *kb
      s34: *kb
      s35: *kb
      s36: *kb
      s37: *kb
      s38: *kb
      s39: *kb
      s40: *kb
      s41: *kb
      s42: *kb
      s43: *kb
      s44: *kb
      s45: *kb
      s46: *kb
      s47: *kb
      s48: *kb
      s49: *kb
      s50: *kb
      s51: *kb
      s52: *kb
      s53: *kb
      s54: *kb
      s55: *kb
      s56: *kb
      s57: *kb
      s58: *kb
      s59: *kb
      s60: *kb
      s61: *kb
      s62: *kb
      s63: *kb
      s64: *kb
      s65: *kb
      s66: *kb
      s67: *kb
      s68: *kb
      s69: *kb
      s70: *kb
      s71: *kb
      s72: *kb
      s73: *kb
      s74: *kb
      s75: *kb
      s76: *kb
      s77: *kb
      s78: *kb
      s79: *kb
      s80: *kb
      s81: *kb
      s82: *kb
      s83: *kb
      s84: *kb
      s85: *kb
      s86: *kb
      s87: *kb
      s88: *kb
      s89: *kb
      s90: *kb
      s91: *kb
      s92: *kb
      s93: *kb
      s94: *kb
      s95: *kb
      s96: *kb
      s97: *kb
      s98: *kb
      s99: *kb
      s100: *kb
      s101: *kb
      s102: *kb
      s103: *kb
      s104: *kb
      s105: *kb
      s106: *kb
      s107: *kb
      s108: *kb
      s109: *kb
      s110: *kb
      s111: *kb
      s112: *kb
      s113: *kb
      s114: *kb
      s115: *kb
      s116: *kb
      s117: *kb
      s118: *kb
      s119: *kb
      s120: *kb
      s121: *kb
      s122: *kb
      s123: *kb
      s124: *kb
      s125: *kb
      s126: *kb
      s127: *kb
      s128: *kb
      s129: *kb
      s130: *kb
    expect: ok
  - { label: mended, when: { ended: cut } }
  - { label: down, after: 7s, crash: node-1 }
  - { label: next, after: 1s, set: { s131: short }, expect: ok }
check: [membership-agrees, raft-election-safety, raft-leader-exists, raft-state-machine-safety]
