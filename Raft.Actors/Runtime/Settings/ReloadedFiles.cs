namespace Raft.Actors.Configuration;

/// <summary>
/// A value from small files that may change while the node runs. A change takes effect within a second. Invalid files
/// have no effect.
/// </summary>
/// <typeparam name="T">The type of the value.</typeparam>
internal sealed class ReloadedFiles<T> : IReloaded<T>
    where T : class
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly string _key;
    private readonly IReadOnlyList<string> _files;
    private readonly Func<T> _read;
    private readonly TimeProvider _clock;
    private volatile T _current;
    private string _text;
    private volatile string _problem = "";
    private long _checkedAt;

    /// <param name="key">The setting with their names, or the section of those settings.</param>
    /// <param name="files">Their paths.</param>
    /// <param name="read">Creates a new value from them.</param>
    /// <param name="clock">The clock for the next check.</param>
    /// <exception cref="RaftConfigException">They cannot be used.</exception>
    public ReloadedFiles(string key, IReadOnlyList<string> files, Func<T> read, TimeProvider clock)
    {
        (_key, _files, _read, _clock, _checkedAt) = (key, files, read, clock, clock.GetTimestamp());
        _text = Text();
        _current = read();
    }

    /// <summary>
    /// Gets the text of a file, and returns why it is not whole, or null. Such a file is reported, and replaces no
    /// value. It does not stop a start, because earlier versions have started with it.
    /// </summary>
    public Func<string, string?>? Damage { get; init; }

    public Action<string?> Changed { get; set; } = _ => { };

    public string? Problem => _problem.Length > 0 ? _problem : null;

    public T Current()
    {
        var (now, checkedAt) = (_clock.GetTimestamp(), Volatile.Read(ref _checkedAt));
        if (_clock.GetElapsedTime(checkedAt, now) >= CheckInterval
            && Interlocked.CompareExchange(ref _checkedAt, now, checkedAt) == checkedAt)
            Reload();
        return _current;
    }

    private void Reload()
    {
        try
        {
            var text = Text(Damage);
            if (text == _text && _problem.Length == 0)
                return;
            _current = _read();
            (_text, _problem) = (text, "");
            Changed(null);
        }
        catch (RaftConfigException wrong) when (wrong.Message == _problem)
        {
            // The problem is reported already.
        }
        catch (RaftConfigException wrong)
        {
            _problem = wrong.Message;
            Changed(wrong.Message);
        }
    }

    private string Text(Func<string, string?>? damage = null) => string.Concat(_files.Select(file =>
    {
        var text = TextFile.Read(file, Wrong);
        return damage?.Invoke(text) is { } problem ? throw Wrong(problem) : text;

        RaftConfigException Wrong(string why) => new(_key, file, why);
    }));
}
