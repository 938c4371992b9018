using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Akka.Configuration;

namespace Raft.Actors.Configuration;

/// <summary>
/// Remembers the sections that each node reads when it starts. <see cref="Config.GetConfig"/> compares all fallbacks of
/// an actor system with each other, which takes longer than the rest of the start.
/// </summary>
internal static class ConfigSections
{
    private static readonly ConditionalWeakTable<Config, ConcurrentDictionary<string, Config?>> Known = [];

    /// <summary>The section at a path, or null if there is none.</summary>
    public static Config? Section(this Config config, string path) =>
        Known.GetOrCreateValue(config).GetOrAdd(path, static (key, all) => all.GetConfig(key), config);
}
