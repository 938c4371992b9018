namespace Raft.Actors;

/// <summary>
/// The settings of the groups that were destroyed last, so that a repeated call finds their tombstones. Nothing else of
/// a destroyed group stays in memory, because a process may create and destroy groups for as long as it runs.
/// </summary>
internal sealed class DestroyedGroups
{
    private const int Most = 64;

    private readonly OrderedDictionary<string, RaftSettings> _settings = new(StringComparer.Ordinal);

    public void Add(string group, RaftSettings settings)
    {
        lock (_settings)
        {
            _settings[group] = settings;
            if (_settings.Count > Most)
                _settings.RemoveAt(0);
        }
    }

    public RaftSettings? SettingsOf(string group)
    {
        lock (_settings)
            return _settings.GetValueOrDefault(group);
    }
}
