using System.Runtime.CompilerServices;

namespace Raft.Actors.Consensus;

/// <summary>
/// Raft excludes this state, so there is a bug or damaged data. The node must stop, because its state may be wrong.
/// </summary>
internal sealed class InvariantViolation(string what) : Exception(what)
{
    /// <summary>
    /// Throws if <paramref name="holds"/> is false. The text is built only then. There is no overload for a string,
    /// because one plain part in a concatenation would select it, and build the text every time.
    /// </summary>
    public static void Unless(bool holds, [InterpolatedStringHandlerArgument(nameof(holds))] ref Text what)
    {
        if (!holds)
            throw new InvariantViolation(what.ToString());
    }

    /// <summary>An interpolated text that is built only if the invariant is broken.</summary>
    [InterpolatedStringHandler]
    public ref struct Text
    {
        private DefaultInterpolatedStringHandler _text;

        /// <summary>Called by the compiler.</summary>
        public Text(int literalLength, int formattedCount, bool holds, out bool isNeeded)
        {
            isNeeded = !holds;
            _text = holds ? default : new DefaultInterpolatedStringHandler(literalLength, formattedCount);
        }

        /// <summary>Called by the compiler.</summary>
        public void AppendLiteral(string value) => _text.AppendLiteral(value);

        /// <summary>Called by the compiler.</summary>
        public void AppendFormatted<T>(T value) => _text.AppendFormatted(value);

        public override string ToString() => _text.ToStringAndClear();
    }
}
