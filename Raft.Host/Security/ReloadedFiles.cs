using Raft.Actors.Configuration;

namespace Raft.Host.Security;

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
            var text = Text();
            if (text == _text && _problem.Length == 0)
                return;
            _current = _read();
            (_text, _problem) = (text, "");
            Changed(null);
        }
        catch (RaftConfigException wrong) when (wrong.Problem == _problem)
        {
            // The problem is reported already.
        }
        catch (RaftConfigException wrong)
        {
            _problem = wrong.Problem;
            Changed(wrong.Message);
        }
    }

    private string Text() => string.Concat(_files.Select(
        file => TextFile.Read(file, problem => new RaftConfigException(_key, file, problem))));
}
