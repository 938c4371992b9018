using Akka.Event;
using Raft.Actors.Protocol;

namespace Raft.Actors;

/// <summary>
/// The log of code that meets users' text, in arguments or in exceptions. It makes both <see cref="PlainText"/>. What
/// is plain already passes unchanged, so a structured logger keeps its template and the type of its exception.
/// </summary>
internal sealed class PlainLog(ILoggingAdapter log) : ILoggingAdapter
{
    public ILogMessageFormatter Formatter => log.Formatter;

    public bool IsDebugEnabled => log.IsDebugEnabled;

    public bool IsInfoEnabled => log.IsInfoEnabled;

    public bool IsWarningEnabled => log.IsWarningEnabled;

    public bool IsErrorEnabled => log.IsErrorEnabled;

    public bool IsEnabled(LogLevel logLevel) => log.IsEnabled(logLevel);

    public void Log(LogLevel logLevel, Exception cause, string format) =>
        log.Log(logLevel, Plain(cause), PlainText.Of(format));

    public void Log(LogLevel logLevel, Exception cause, LogMessage message)
    {
        var text = $"{message}";
        if (PlainText.Of(text) is var plain && plain != text)
            log.Log(logLevel, Plain(cause), plain);
        else
            log.Log(logLevel, Plain(cause), message);
    }

    private static Exception? Plain(Exception? cause) =>
        cause is not null && PlainText.Of(cause) is var plain && plain != $"{cause}"
            ? new EscapedException(cause, plain)
            : cause;

    /// <summary>Prints the type, the message and the stack trace of another exception.</summary>
    private sealed class EscapedException(Exception original, string text) : Exception(PlainText.Of(original.Message))
    {
        public override string? StackTrace => original.StackTrace;

        public override string ToString() => text;
    }
}
