- name: Manual
  href: manual/
  topicHref: index.md
- name: API reference
  href: api/
