import { labelText } from "../format.ts";
import type { CommandStatus } from "../../src/runs/dashboard/state.ts";
import { type ReactNode, useEffect, useRef } from "react";
import { avoidFinger, OWN_TOUCH } from "../shell/own-touch.ts";

/** A modal dialog. Focus starts on the element marked `data-autofocus`. */
export function Dialog({
  title,
  className,
  dismissal = "Close",
  onClose,
  children,
}: {
  title: string;
  className?: string;
  dismissal?: string;
  onClose: () => void;
  children: ReactNode;
}): ReactNode {
  const ref = useRef<HTMLDialogElement>(null);
  useEffect(() => {
    ref.current?.showModal();
    if (ref.current !== null) avoidFinger(ref.current);
    ref.current?.querySelector<HTMLElement>("[data-autofocus]")?.focus();
  }, []);
  return (
    <dialog ref={ref} className={className} aria-label={title} onClose={onClose} {...OWN_TOUCH}>
      <header className="row spread" role="none">
        <h2 className="large">{title}</h2>
        <button className="button" onClick={() => ref.current?.close()}>
          {dismissal}{" "}
        </button>
      </header>
      {children}
    </dialog>
  );
}

export function Receipt({ status }: { status: CommandStatus | undefined }): ReactNode {
  return (
    <p role="status" className={status?.state === "failed" ? "critical" : "muted"}>
      {status && `${labelText(status.kind)} ${status.state}. ${status.detail}`}
    </p>
  );
}
