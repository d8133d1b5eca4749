// Runs in the head of every page, before the theme's own scripts.

// The theme stores the first colour scheme that it has shown. This entry makes it ask the system.
__md_set('__palette', { index: 0, color: { media: '(prefers-color-scheme)' } });

// The search engine reads a leading dash as "without this word", but here it begins a flag.
window.Worker = class extends window.Worker {
  postMessage(message, ...rest) {
    const is_query = typeof message?.data === 'string';
    const sent = is_query ? { ...message, data: message.data.replace(/(^|\s)-+/g, '$1') } : message;
    super.postMessage(sent, ...rest);
  }
};
