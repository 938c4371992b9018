- name: Manual
  href: manual/
  topicHref: index.md
- name: Ten types
  href: Raft.Actors/docs/types.md
- name: API reference
  href: api/
