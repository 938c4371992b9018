using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Conduit;

/// <summary>What a caller may store. These limits keep each row and each index entry within those of a table.</summary>
internal static class Rules
{
    private const int MaxTags = 10, MaxTagLength = 64;

    public static User Checked(User user)
    {
        CheckLength("username", user.Name, 1, 64);
        CheckLength("email", user.Email, 3, 160);
        CheckLength("bio", user.Bio, 0, 1000);
        CheckLength("image", user.Image, 0, 1000);
        return user.Name.Contains('/') ? throw Unprocessable("username cannot contain a slash") : user;
    }

    public static Article Checked(Article article)
    {
        CheckLength("title", article.Title, 1, 160);
        CheckLength("description", article.Description, 1, 1000);
        CheckLength("body", article.Body, 1, 30_000);
        foreach (var tag in article.Tags)
            CheckLength("a tag", tag, 1, MaxTagLength);
        return article.Tags.Count > MaxTags ? throw Unprocessable($"an article can have {MaxTags} tags") : article;
    }

    public static Comment Checked(Comment comment)
    {
        CheckLength("body", comment.Body, 1, 2000);
        return comment;
    }

    public static RenameTag Checked(RenameTag rename)
    {
        CheckLength("a tag", rename.To, 1, MaxTagLength);
        return rename;
    }

    public static string SlugOf(string title, long id) =>
        $"{string.Concat(title.Select(one => char.IsLetterOrDigit(one) ? char.ToLowerInvariant(one) : '-'))}-{id}";

    public static CommandFailedException NotFound(string what) =>
        new($"there is no such {what}") { Code = FailureCodes.NotFound };

    public static CommandFailedException NotYours(string what) =>
        new($"this is not your {what}") { Code = FailureCodes.Forbidden };

    private static CommandFailedException Unprocessable(string why) => new(why) { Code = FailureCodes.Unprocessable };

    private static void CheckLength(string name, string? text, int least, int most)
    {
        if (text?.Length < least || text?.Length > most)
            throw Unprocessable($"{name} must have {least} to {most} characters");
    }
}
